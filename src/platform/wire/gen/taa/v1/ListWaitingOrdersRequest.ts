// Original file: proto/taa/v1/admin.proto


export interface ListWaitingOrdersRequest {
}

export interface ListWaitingOrdersRequest__Output {
}
