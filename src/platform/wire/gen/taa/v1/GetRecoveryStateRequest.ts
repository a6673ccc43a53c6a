// Original file: proto/taa/v1/admin.proto


export interface GetRecoveryStateRequest {
}

export interface GetRecoveryStateRequest__Output {
}
