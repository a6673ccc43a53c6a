/**
 * The requirements on clocks in clause 7.7 of ETSI EN 319 421 V1.3.1, in our words. The requirements apply to the audited TSAs, and the
 * compliance table says how far this TAA's audits show them to be met. The requirements on the form and the signature of time-stamps
 * (7.7.1-01 to -03, -08, -09) are left out.
 */

import { type Scheme, checkedRow } from '../scheme.js';

export const etsi319421: Scheme = {
  title: {
    en: 'ETSI EN 319 421, clause 7.7: the clocks of the audited TSAs',
    ja: 'ETSI EN 319 421 7.7：時刻監査の対象となる TSA の時計',
  },
  sections: [
    {
      title: { en: '7.7.1 Issuing time-stamps', ja: '7.7.1 タイムスタンプの発行' },
      rows: [
        checkedRow(
          'TIS-7.7.1-04',
          'proves',
          'Traceable to a UTC(k) laboratory',
          'UTC(k) へのトレーサビリティ',
          'sourceNamed',
          'referenceIsNict',
          'clocksTraceable',
          'devicesWithinLimit',
        ),
        checkedRow(
          'TIS-7.7.1-05',
          'proves',
          'As accurate as the policy says',
          'ポリシーの精度での同期',
          'devicesWithinLimit',
        ),
        checkedRow(
          'TIS-7.7.1-06',
          'proves',
          'As accurate as the time-stamp says',
          'タイムスタンプに記載した精度での同期',
          'devicesWithinLimit',
          'deviceUnshown',
        ),
        checkedRow(
          'TIS-7.7.1-07',
          'performs',
          'Nothing is issued when inaccurate',
          '精度外では発行しない',
          'devicesStoppable',
        ),
      ],
    },
    {
      title: { en: '7.7.2 Synchronisation with UTC', ja: '7.7.2 UTC との同期' },
      rows: [
        checkedRow(
          'TIS-7.7.2-01',
          'proves',
          'Within the declared accuracy',
          '宣言した精度での同期',
          'devicesWithinLimit',
        ),
        checkedRow(
          'TIS-7.7.2-02',
          'proves',
          'Calibration is kept up',
          '校正の維持',
          'clocksTraceable',
          'devicesWithinLimit',
        ),
        checkedRow(
          'TIS-7.7.2-03',
          'enforces',
          'One second or better',
          '精度は 1 秒以内',
          'limitsWithinSecond',
        ),
        checkedRow(
          'TIS-7.7.2-04',
          'proves',
          'No change goes unnoticed',
          '検知されない時計の変更の防止',
          'everyDeviceMeasured',
          'deviceUnshown',
        ),
        checkedRow(
          'TIS-7.7.2-05',
          'performs',
          'Drift and jumps are detected',
          'ずれと跳びの検知',
          'everyDeviceMeasured',
        ),
        checkedRow('TIS-7.7.2-06', 'performs', 'Issuing stops then', '検知時の発行停止', 'devicesStoppable'),
        checkedRow(
          'TIS-7.7.2-07',
          'proves',
          'In step through a leap second',
          'うるう秒での同期の維持',
          'leapSecondsChecked',
          'deviceUnshown',
        ),
        checkedRow(
          'TIS-7.7.2-08',
          'proves',
          'The leap falls in the last minute',
          'うるう秒は当日の最後の 1 分に処理',
          'leapSecondsChecked',
          'deviceUnshown',
        ),
        checkedRow(
          'TIS-7.7.2-09',
          'proves',
          'Its exact time is recorded',
          'うるう秒を処理した時刻の記録',
          'leapSecondsChecked',
          'deviceUnshown',
        ),
      ],
    },
  ],
};
