// Original file: proto/taa/v1/doubt.proto


export interface ListDoubtsRequest {
}

export interface ListDoubtsRequest__Output {
}
