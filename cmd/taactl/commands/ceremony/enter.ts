/** `taactl ceremony enter`: one order puts the minutes into the log, and two more file them in the register as a ceremony that was held. */

import { randomBytes } from 'node:crypto';
import type { Order } from '../../../../src/authority/orders/index.js';
import { bytesOf } from '../../../../src/base/bytes.js';
import { requireVersion } from '../../../../src/operator/answers.js';
import { documentOf } from '../../../../src/operator/documents.js';
import { sendDocuments, textsDocument } from '../../../../src/operator/register/entry-documents.js';
import { fetchOpenedNumbers } from '../../../../src/operator/register/steps.js';
import { signAndSubmit } from '../../../../src/operator/submit-order.js';
import { minutesText, titleOf } from '../../../../src/procedures/ceremony.js';
import { encodeSignedMinutes, type SignedMinutes } from '../../../../src/register/ceremony.js';
import { DAY_S } from '../../../../src/time/types.js';
import { printFields, withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import { noteWaiting } from '../../order/waiting.js';

export const enterMinutes = (flags: GlobalFlags, session: Session, signed: SignedMinutes): Promise<void> =>
  withConnection(flags, session, async (access) => {
    const { connection, credentials } = access;
    const submit = (order: Order) => signAndSubmit(connection, credentials.person, order);
    const { act, at, people } = signed.minutes;
    const file = encodeSignedMinutes(signed);
    const recording: Order = { command: 'recordCeremony', minutes: file };
    await requireVersion(connection, recording);
    const { leaf } = await submit(recording);

    const make = (bytes: Uint8Array) => documentOf(randomBytes(32), bytes);
    const documents = [make(bytesOf(minutesText(signed))), make(file)];
    const texts = textsDocument(
      {
        title: titleOf(signed),
        people: people.join(', '),
        note: `keyCeremony: leaf ${leaf}`,
        files: ['minutes.txt', 'minutes'],
      },
      make,
    );
    await sendDocuments(access, [...documents, texts]);
    const kind = act === 'generated' ? 'key-ceremony' : 'key-destruction';
    const fields = {
      responsible: credentials.person.name,
      from: Math.floor(at / DAY_S),
      documents: documents.map(({ hash }) => hash),
      texts: texts.hash,
    };
    const opened = await submit({ command: 'openEntry', entries: [{ kind, fields }] });
    const record = `leaf ${leaf}`;
    if (noteWaiting(opened, session) !== null) {
      const next =
        'once the entry is approved (taactl approval list): taactl register change NUMBER --stage held';
      printFields(session, flags, { record, next });
      return;
    }
    const { entry = '' } = await fetchOpenedNumbers(access, opened.leaf);
    const step = { entry: Number(entry), kind, after: opened.leaf, stage: 'held', change: {} } as const;
    noteWaiting(await submit({ command: 'changeEntry', ...step }), session);
    printFields(session, flags, { record, entry, next: `taactl register close ${entry} --reason TEXT` });
  });
