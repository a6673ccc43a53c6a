// Original file: proto/taa/v1/admin.proto


export interface ListPeopleRequest {
}

export interface ListPeopleRequest__Output {
}
