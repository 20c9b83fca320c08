// What a secret or a config reaches outside its stack. Pure.
import { CERTIFICATE_LABEL } from '../../api/https_labels.ts';
import { ONE_OFF_LABEL } from '../../api/one_off.ts';
import * as history from '../../api/stack_history.ts';
import { STACK_LABEL } from '../../model/dependency.ts';
import type { ConfigSpec, SecretSpec } from '../../model/secret.ts';
import { allHarmless, byFields, byLabels, harmless, judgedAbove, namesOwnStack } from './reach.ts';

export const dataSpecReach = byFields<SecretSpec & ConfigSpec>({
  name: judgedAbove,
  labels: byLabels({
    [STACK_LABEL]: namesOwnStack,
    // The manager reads the hosts in the certificate.
    [CERTIFICATE_LABEL]: judgedAbove,
    ...allHarmless(ONE_OFF_LABEL, 'skein.stack.digest'),
    ...allHarmless(history.RELEASE_LABEL, history.RELEASE_STATE_LABEL, history.RELEASE_CAUSE_LABEL),
    ...allHarmless(history.RELEASE_CHANGES_LABEL, history.RELEASE_AUTHOR_LABEL, history.RELEASE_IMAGES_LABEL),
    ...allHarmless(history.RELEASE_FOLDER_LABEL, history.RELEASE_REPOSITORY_LABEL),
    ...allHarmless(history.RELEASE_COMMIT_LABEL, history.RELEASE_MODIFIED_LABEL),
  }),
  data: harmless,
  // A template reads only the files and variables of its own task.
  templating: harmless,
});
