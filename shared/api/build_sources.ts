// What a build has read. `POST /build?sources=1` sends it beside the image's id. Ids differ between nodes and between
// runs, because layers hold times. This does not.

export interface BuildSourcesJson {
  /** Of the Dockerfile, the build's arguments, labels and target, and the files that its steps have read. */
  readonly Digest: string;
  /** Those of FROM and `--from`, in the order of their names. */
  readonly Images: readonly {
    readonly ID: string;
    /** Of its files and settings. Two imports of one archive differ only in their ids. */
    readonly Digest: string;
    readonly Pulled: boolean;
  }[];
}
