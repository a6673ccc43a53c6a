/** Tests which time-stamp tokens state machine versions 7 and 8 accept, in audits and as anchors. */

import { sign } from 'node:crypto';
import test from 'ava';
import { readResponse } from '#agent/core/tokens.js';
import { anchorRequest } from '#state-machine/anchors.js';
import { bytesOf } from '#base/bytes.js';
import { DerReader, encode, integer, oid, sequence, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { answerTimeStampRequest, rejection } from '#lab/rfc3161/responder.js';
import { signToken } from '#lab/rfc3161/token.js';
import { createUnit, type TimeStampingUnit } from '#lab/rfc3161/unit.js';
import { DAY } from '#base/time/types.js';
import { verifyAnchor } from '#evidence/moment/anchors.js';
import { readOutsideToken } from '#evidence/renewal/outside-token.js';
import { readToken } from '#evidence/time-stamp-token.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { S } from '../../../support/state-machine/cluster.js';
import { keyedCluster } from '../../../support/state-machine/keyed-cluster.js';
import { TokenAuditedDevice } from '../../../support/state-machine/token-device.js';

const outside = createUnit('Outside', { notBefore: 1_700_000_000, notAfter: 2_100_000_000 });

const respondWith =
  (genTime: string) =>
  (bytes: Uint8Array, { key }: TimeStampingUnit) => {
    const request = DerReader.whole(bytes, Tag.sequence);
    const version = request.any().bytes;
    const imprint = request.any().bytes;
    const nonce = request.any().bytes;
    const info = sequence(
      version,
      oid('2.999'),
      imprint,
      integer(1),
      encode(Tag.generalizedTime, bytesOf(genTime)),
      nonce,
    );
    const token = signToken(info, {
      hash: { name: 'sha256', oid: oids.sha256 },
      signerId: sequence(sequence(), integer(1)),
      algorithm: sequence(oid(oids.ecdsaSha256)),
      attributes: [],
      certificate: null,
      sign: (message) => sign('sha256', message, key),
    });
    return sequence(sequence(integer(0)), token);
  };

for (const [genTime, exists] of [
  ['20270229080000Z', false],
  ['20280229080000Z', true],
  ['20270431080000Z', false],
  ['20270630235960.5Z', true],
  ['20270629235960Z', false],
  ['20270630125960Z', false],
] as const)
  test(`gate, verifier, renewal and version 8 all ${exists ? 'read' : 'refuse'} the genTime ${genTime}, and version 7 reads it`, (t) => {
    const respond = respondWith(genTime);
    const response = respond(encodeTimeStampRequest(anchorRequest(bytesOf('note'))), outside);
    const isRecorded = (version: number): boolean => {
      const tsa = new TokenAuditedDevice(keyedCluster(version));
      return tsa.cluster.measure('n1', tsa.facts({ respond })).accepted;
    };
    t.deepEqual(
      [
        readResponse(response).kind === 'token',
        'made' in readToken(response),
        'made' in Object(readOutsideToken(response)),
        isRecorded(8),
        isRecorded(7),
      ],
      [exists, exists, exists, exists, true],
    );
  });

for (const version of [7, 8])
  test(`version ${version} ${version < 8 ? 'refuses' : 'accepts'} SHA-512 imprints, and ${version < 8 ? 'omits' : 'records'} why an anchor was rejected`, (t) => {
    const tsa = new TokenAuditedDevice(keyedCluster(version));
    const { cluster, keyed } = tsa;
    t.is(cluster.measure('n1', tsa.facts({ hash: 'sha512' })).accepted, version >= 8);
    const service = 'https://outside.example/';
    keyed.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, anchors: [service] } });
    const attempt = (respond: (request: Uint8Array) => Uint8Array) => {
      cluster.now += DAY;
      const checkpoint = tsa.checkpoint();
      const response = respond(encodeTimeStampRequest(anchorRequest(checkpoint, 'sha512')));
      const { records } = cluster.propose('n1', { kind: 'anchor', service, checkpoint, response });
      return Object.fromEntries(records.find((record) => record.has('service')) ?? []);
    };
    t.is(
      attempt(() => rejection('unacceptedPolicy', 'Ask Example Corp.'))['detail'],
      version < 8 ? undefined : 'unacceptedPolicy',
    );
    const anchor = attempt((request) => answerTimeStampRequest(request, outside, cluster.now - 37n * S));
    if (version < 8) t.is(anchor['failure'], 'WRONG_IMPRINT');
    else t.like(verifyAnchor(anchor as never, [outside.root]), { signer: 'Outside' });
  });
