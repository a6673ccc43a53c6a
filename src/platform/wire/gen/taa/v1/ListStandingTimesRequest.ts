// Original file: proto/taa/v1/audit.proto


export interface ListStandingTimesRequest {
}

export interface ListStandingTimesRequest__Output {
}
