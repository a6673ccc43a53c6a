// Original file: proto/taa/v1/admin.proto


export interface ListCertificatesRequest {
}

export interface ListCertificatesRequest__Output {
}
