// Original file: proto/taa/v1/admin.proto


export interface ListInterruptionsRequest {
}

export interface ListInterruptionsRequest__Output {
}
