/** The causes that open an incident automatically. The codes are recorded, so they must never be renamed or reused. */

export const incidentCauses = {
  keyCompromised: { en: 'A key was reported as compromised', ja: '鍵の危殆化の報告' },
  emergencyStop: { en: 'The service was stopped without notice', ja: '予告なしの緊急停止' },
  clockOutOfTolerance: { en: 'A clock left its stated accuracy', ja: '時計の精度逸脱' },
  recovery: { en: 'Records were lost, and the cluster was recovered', ja: '記録の消失とクラスタの復旧' },
} as const;

export type IncidentCause = keyof typeof incidentCauses;
export const incidentCauseNames = Object.keys(incidentCauses) as readonly IncidentCause[];
