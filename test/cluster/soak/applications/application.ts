// What the soak knows of an application: its files, its images, and a client. The client knows nothing of skein.

/** Where a visitor reaches an application by HTTPS. */
export interface Site {
  readonly domain: string;
  /** Of the host that the domain resolves to for this visit. */
  readonly address: string;
}

export interface Image {
  readonly name: string;
  readonly archive: string;
  /** The arguments of `skein import`, with the name. */
  readonly importArguments: readonly string[];
}

export interface Application {
  readonly name: string;
  /** Has `compose.yml`, and the files that it names. */
  readonly folder: string;
  /** The keys in the compose file. */
  readonly services: { readonly web: string; readonly database: string };
  readonly volumes: readonly string[];
  /** True if the newer database opens the older one's files. The older one never opens the newer one's. */
  readonly upgradesInPlace: boolean;
  /** With Debian 12's programs, or Debian 13's. */
  images(debian: 12 | 13): readonly Image[];
  /** One cheap request that needs the database. It never throws. */
  answers(site: Site): Promise<boolean>;
  /** What a person does once on an empty installation. It may be repeated after a failure. */
  setUp(site: Site): Promise<void>;
  /** Writes the entry with this number, whose kind and bytes follow from it. Resolves only if it was acknowledged. */
  write(site: Site, entry: number): Promise<void>;
  /** Those of the entries that are absent, or have other bytes. @throws Error if the site does not answer */
  missing(site: Site, entries: readonly number[]): Promise<readonly number[]>;
}
