// Original file: proto/taa/v1/register.proto


export interface ListDocumentsRequest {
}

export interface ListDocumentsRequest__Output {
}
