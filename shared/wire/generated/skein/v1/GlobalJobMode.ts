// Original file: proto/specs.proto


export interface GlobalJobMode {
}

export interface GlobalJobMode__Output {
}
