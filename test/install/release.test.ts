// deploy/release.sh: its files, their bytes, and a later release in the same folder. A text stands for Node.js, because the
// build does not run it. Each test goes on where the one before ended. They take minutes, so only the long run has them.
import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SKEIN_VERSION } from '../../cli/version.ts';
import { BUILD_LIMIT_MS } from './packages.ts';
import { documentedCommands, OWNER, Owner, STRANGER } from './releases.ts';

const FILES = `site/releases/${SKEIN_VERSION}`;
const RELEASE = 'clone/deploy/release.sh site "$1" https://releases.example/';
const LATER = '99.0.0';

describe.runIf(process.env['SKEIN_LONG_TESTS'] === '1')('a release', { timeout: BUILD_LIMIT_MS }, () => {
  let owner: Owner;
  const lines = async (script: string) => (await owner.sh(script)).split('\n');
  const checksums = (folder: string) => lines(`cd '${folder}'; find . -type f | sort | xargs sha256sum`);

  async function expectRefusal(key: string, text: string): Promise<void> {
    const before = await checksums('site');
    expect(await owner.attempt(RELEASE, key)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(text),
    });
    expect(await checksums('site')).toEqual(before);
  }

  beforeAll(async () => {
    owner = new Owner(mkdtempSync(join(tmpdir(), 'skt-release-')));
    await owner.start('a program');
    await owner.sh(RELEASE, OWNER);
  }, BUILD_LIMIT_MS);
  afterAll(async () => {
    await owner.stop();
    await rm(owner.folder, { recursive: true, force: true });
  });

  it("has all files, and the key's owner as its maintainer", async () => {
    expect(await lines(`LC_ALL=C ls ${FILES}`)).toEqual([
      'SHA256SUMS',
      'SHA256SUMS.asc',
      'contents.txt',
      `skein-${SKEIN_VERSION}-linux-amd64.tar.gz`,
      `skein-${SKEIN_VERSION}-linux-arm64.tar.gz`,
      `skein-cli-${SKEIN_VERSION}.tgz`,
      `skein_${SKEIN_VERSION}_amd64.deb`,
      `skein_${SKEIN_VERSION}_arm64.deb`,
    ]);
    expect(await owner.sh(`dpkg-deb -f ${FILES}/*_arm64.deb Maintainer`)).toBe(OWNER);
    expect(await lines('cat site/skein.sources')).toContain('URIs: https://releases.example');
  });

  it('can be verified as the manual says, and a changed file cannot', async () => {
    const commands = documentedCommands('operating.md', 'SHA256SUMS.asc', `file://${owner.folder}/site`);
    const verify = `mkdir -p -m 700 user; cd user; export GNUPGHOME=$PWD; trap 'gpgconf --kill all' EXIT\n${commands}`;
    await owner.sh(`mkdir -m 700 user; cp ${FILES}/*.tgz user`);
    expect(await owner.sh(verify)).toBe(`skein-cli-${SKEIN_VERSION}.tgz: OK`);
    await owner.sh('truncate -s -1 user/*.tgz');
    expect(await owner.attempt(verify)).toMatchObject({ code: 1, stdout: expect.stringContaining('FAILED') });
  });

  it('lists Node.js, and exactly the libraries that its files hold', async () => {
    const contents = await owner.sh(`cat ${FILES}/contents.txt`);
    expect(contents).toContain(await owner.sh('cat clone/deploy/node.sha256'));
    expect(contents).toContain(await owner.sh('git -C clone rev-parse HEAD'));
    expect(contents).toMatch(/^Node\.js +\d+\.1\.0 +MIT/m);
    await owner.sh(
      `mkdir tree; for deb in ${FILES}/*.deb; do dpkg-deb -x $deb tree; done; tar -C tree -xf ${FILES}/*.tgz`,
    );
    const installed =
      await lines(`find tree -regextype egrep -regex '.*/node_modules/(@[^/]+/)?[^/]+/package.json' |
      xargs node -e 'for (const path of process.argv.slice(1)) { const { name, version } = require("./" + path); console.log(name, version) }'`);
    const bundled = await lines(
      `sed -nE 's,^==> (.*) <==,\\1,p' tree/package/licenses.txt tree/package/dist/ui/licenses.txt | sed 's,/LICENSE,,'`,
    );
    const listed = [...contents.matchAll(/^(?!skein|Node)(\S+) +(\d\S+) +\S/gm)].map(
      ([, name = '', version]) => ({ name, version }),
    );
    expect(listed.map(({ name, version }) => `${name} ${version}`)).toEqual(
      expect.arrayContaining(installed),
    );
    expect(new Set(listed.map(({ name }) => name))).toEqual(
      new Set([...installed.map((line) => line.split(' ')[0]), ...bundled]),
    );
  });

  it('has the same bytes from another folder, on another day, and with other settings', async () => {
    await owner.sh(
      `umask 077; mkdir -p else/where; git clone -q clone else/where/clone; cd else/where
      export TMPDIR=$PWD TZ=Pacific/Kiritimati LANG=C GZIP=-1
      echo 'const Real = Date, now = () => Real.now() + 3 * 864e5;
        Date = new Proxy(Real, { construct: (_, args, kind) => Reflect.construct(Real, args.length ? args : [now()], kind) });' >later.cjs
      NODE_OPTIONS="--require $PWD/later.cjs" ${RELEASE}`,
      OWNER,
    );
    const unsigned = async (folder: string) =>
      (await checksums(folder)).filter((line) => !/(InRelease|SHA256SUMS\.asc)$/.test(line));
    expect(await unsigned('else/where/site')).toEqual(await unsigned('site'));
  });

  it('is refused with an unknown key, or with another key than the earlier releases have', async () => {
    await expectRefusal('nobody@example.org', 'gpg has no secret key');
    await expectRefusal('example.org', 'names several keys');
    await expectRefusal(STRANGER, 'is not signed by this key');
  });

  it('is refused if a file was added to an earlier release', async () => {
    await owner.sh(`cp ${FILES}/*_amd64.deb ${FILES}/skein_100_amd64.deb`);
    await expectRefusal(OWNER, 'are not those that were signed').finally(() =>
      owner.sh(`rm ${FILES}/skein_100_amd64.deb`),
    );
  });

  it('is refused with uncommitted changes, and with other bytes under the same version', async () => {
    await owner.sh('echo >>clone/README.md');
    await expectRefusal(OWNER, 'commit your changes');
    await owner.sh('git -C clone commit -qam change');
    await expectRefusal(OWNER, 'raise the version');
  });

  it('joins the earlier releases in their repository', async () => {
    const before = await checksums(FILES);
    await owner.sh(`cd clone; npm version --no-git-tag-version ${LATER}; git commit -qam later`);
    await owner.sh(RELEASE, OWNER);
    expect(await checksums(FILES)).toEqual(before);
    for (const architecture of ['amd64', 'arm64']) {
      expect(
        await lines(`grep ^Filename: site/dists/stable/main/binary-${architecture}/Packages | sort`),
      ).toEqual(
        [SKEIN_VERSION, LATER].map(
          (version) => `Filename: releases/${version}/skein_${version}_${architecture}.deb`,
        ),
      );
    }
    const signed = await owner.sh('gpg --quiet --decrypt site/dists/stable/InRelease');
    expect(signed).toContain(
      await owner.sh("sha256sum site/dists/stable/main/binary-arm64/Packages | cut -d' ' -f1"),
    );
  });
});
