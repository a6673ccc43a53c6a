// Original file: proto/taa/v1/admin.proto


export interface ListSubscribersRequest {
}

export interface ListSubscribersRequest__Output {
}
