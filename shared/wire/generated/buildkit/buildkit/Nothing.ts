// Original file: proto/buildkit/buildkit.proto


export interface Nothing {
}

export interface Nothing__Output {
}
