// Original file: proto/taa/v1/expiry.proto


export interface GetOwnCertificateRequest {
}

export interface GetOwnCertificateRequest__Output {
}
