// Original file: proto/taa/v1/subscriber.proto


export interface ListConcernsRequest {
}

export interface ListConcernsRequest__Output {
}
