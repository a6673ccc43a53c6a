/** Reads the Prometheus alert rules in deploy, and the scenarios with which promtool tests them. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { findPackageRoot } from '#platform/files/package-root.js';

export const NODE_RULES = 'deploy/prometheus/taa.rules.yml';
export const NODE_STORIES = 'deploy/prometheus/taa.test.yml';
export const AGENT_RULES = 'deploy/agent/taa-agent.rules.yml';
export const AGENT_STORIES = 'deploy/agent/taa-agent.test.yml';

export interface Rule {
  /** Absent in a recording rule. */
  readonly alert?: string;
  readonly expr: string;
  /** How long the condition must hold, such as `7m`. */
  readonly for?: string;
  readonly labels?: { readonly severity?: string };
  readonly annotations?: { readonly summary?: string; readonly runbook?: string };
}

export interface Alert extends Rule {
  readonly alert: string;
}

export interface Story {
  readonly alert_rule_test?: readonly {
    readonly alertname: string;
    readonly exp_alerts: readonly unknown[];
  }[];
}

const readYaml = (file: string): unknown => parse(readFileSync(join(findPackageRoot(), file), 'utf8'));

export function readRules(file: string): readonly Rule[] {
  const { groups } = readYaml(file) as { readonly groups: readonly { readonly rules: readonly Rule[] }[] };
  return groups.flatMap(({ rules }) => rules);
}

export const readAlerts = (file: string): readonly Alert[] =>
  readRules(file).filter((rule): rule is Alert => rule.alert !== undefined);

export const readStories = (file: string): readonly Story[] =>
  (readYaml(file) as { readonly tests: readonly Story[] }).tests;
