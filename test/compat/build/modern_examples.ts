// biome-ignore-all lint/suspicious/noTemplateCurlyInString: variables of Dockerfiles look like this.
// Dockerfiles with what only BuildKit understands, or with the test's web server, and what must come out of them.
import { createHash } from 'node:crypto';
import type { Example } from './project.ts';

export const PAGE = 'from the web';

export const MODERN_EXAMPLES: readonly Example[] = [
  {
    name: 'here-documents as files and as scripts',
    text: `# syntax=docker/dockerfile:1
FROM box:1
ARG V=x
COPY <<ONE <<-"TWO" /
it's "$V"
ONE
\t$V
\tTWO
RUN <<EOF
echo a > /out
EOF
RUN <<EOF
#!/bin/awk -f
BEGIN { print "b" >> "/out" }
EOF
RUN cat << LAST >> /out
$V
LAST`,
    tree: { ONE: `it's "x"`, TWO: '$V', out: 'a\nb\nx' },
  },
  {
    name: 'COPY --chmod and --link, predefined arguments, and a stage that nobody needs',
    text: `ARG TARGETOS
FROM box:1
RUN exit 3
FROM --platform=$BUILDPLATFORM box:1
ARG TARGETOS
COPY --link --chmod=600 src/a.txt /\${TARGETOS%ux}
COPY --chmod=u+x,go= src/a.txt /runs`,
    tree: { lin: 'a, mode 600', runs: 'a, mode 700' },
  },
  {
    name: 'ADD of addresses and of a git repository',
    text: `FROM box:1
ARG WEB
ADD --checksum=sha256:${createHash('sha256').update(PAGE).digest('hex')} $WEB/page.html?v=1 /
ADD $WEB/shop.git#main:src/deep /git`,
    tree: { 'page.html': `${PAGE}, mode 600`, git: 'directory', 'git/b.txt': 'b' },
  },
  {
    name: 'mounts of the context, a stage and an image leave no trace',
    text: `FROM scratch AS files
COPY src/deep /deep
FROM box:1
RUN --mount=target=/m/context,rw --mount=from=files,source=deep,target=/m/stage \\
    --mount=type=bind,from=box:1,src=/etc/group,dst=/group \\
    echo changed >> /m/context/src/a.txt && ! touch /m/stage/x && cat /m/context/link /m/stage/b.txt /group | head -4 > /out
COPY src/a.txt /`,
    tree: { out: 'a\nchanged\nb\nroot:x:0:', 'a.txt': 'a' },
  },
  {
    name: 'a cache stays between steps, and memory does not',
    text: `FROM box:1
ARG AT=/root/.cache
RUN --mount=type=cache,id=kept,target=$AT,from=box:1,source=/www --mount=type=tmpfs,target=/t,size=8k \\
    touch $AT/new /t/gone && ! cp /bin/busybox /t
RUN --mount=type=cache,id=kept,target=/c,from=box:1,source=/www,ro --mount=type=cache,id=kept,target=/other,uid=7,mode=0700 \\
    echo $(ls /c) $(ls /other) $(stat -c %u:%a /other) > /out`,
    tree: { out: 'cgi-bin new 7:700' },
  },
  {
    name: 'the last ARG or ENV counts, stages inherit arguments, and WORKDIR belongs to the USER',
    text: `ARG G=1 H=g$G
FROM box:1 AS a
ENV MODE=development
ARG W=3
FROM a
ARG MODE W H
USER 7
WORKDIR /w
RUN --mount=type=tmpfs,target=/tmp cp /bin/busybox /tmp/echo && /tmp/echo $MODE $W $H > out`,
    args: ['--build-arg', 'MODE=production'],
    tree: { w: 'directory, owner 7:7', 'w/out': 'production 3 g1, owner 7:0' },
    config: { User: '7', WorkingDir: '/w', Env: ['PATH=/bin', 'MODE=development'] },
  },
  {
    name: 'COPY --parents and --exclude',
    text: `FROM box:1 AS a
COPY --parents --exclude=**/a.txt **/*.txt link /all/
COPY --parents src/./deep/b.txt /pivot
COPY --exclude=*.sh --exclude=deep src /some
COPY --exclude=*.sh src/*.* /named/
FROM a
COPY --from=a --parents /some/a.* /again`,
    tree: {
      ...Object.fromEntries(
        'all all/src all/src/deep pivot pivot/deep some named again again/some'
          .split(' ')
          .map((path) => [path, 'directory']),
      ),
      'all/link': 'symbolic-link src/a.txt',
      'all/src/deep/b.txt': 'b',
      'pivot/deep/b.txt': 'b',
      'some/a.txt': 'a',
      'named/a.txt': 'a',
      'again/some/a.txt': 'a',
    },
  },
  {
    name: 'ONBUILD and a variable name stages that nothing else needs',
    text: `FROM scratch AS a
COPY src/a.txt /
FROM scratch AS b
COPY src/deep /
FROM box:1 AS parent
ONBUILD COPY --from=a / /
FROM parent
ARG STAGE=b
COPY --from=$STAGE / /`,
    tree: { 'a.txt': 'a', 'b.txt': 'b' },
  },
  {
    name: 'stages run at the same time',
    text: `FROM box:1 AS a
RUN --mount=type=cache,target=/meet touch /meet/a /a; until rm /meet/b 2>/dev/null; do sleep 0.02; done
FROM box:1
RUN --mount=type=cache,target=/meet touch /meet/b; until rm /meet/a 2>/dev/null; do sleep 0.02; done
COPY --from=a /a /`,
    tree: { a: '' },
  },
  {
    name: 'stages take turns at a locked cache',
    text: `FROM box:1 AS a
RUN --mount=type=cache,target=/turn,sharing=locked mkdir /turn/mine && sleep 0.2 && rmdir /turn/mine && touch /a
FROM box:1
RUN --mount=type=cache,target=/turn,sharing=locked mkdir /turn/mine && sleep 0.2 && rmdir /turn/mine
COPY --from=a /a /`,
    tree: { a: '' },
  },
  {
    name: 'secrets as a file and as a variable, RUN --network, and files in a volume',
    text: `FROM box:1
VOLUME /root
RUN --network=none --mount=type=secret,id=key --mount=type=secret,id=key,env=KEY --mount=type=secret,id=absent \\
    echo $(ls /run/secrets) $(wc -c < /run/secrets/key) \${#KEY} $(ls /sys/class/net | grep -c eth) > /root/out`,
    args: ['--secret', 'id=key,env=BUILD_KEY'],
    tree: { 'root/out': 'key 6 6 0' },
    config: { Volumes: { '/root': {} } },
  },
];
