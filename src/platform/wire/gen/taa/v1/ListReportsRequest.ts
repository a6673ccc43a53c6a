// Original file: proto/taa/v1/report.proto


export interface ListReportsRequest {
}

export interface ListReportsRequest__Output {
}
