/** The custom resource definitions that the tests install. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type KubernetesObject,
  loadYaml,
  type V1CustomResourceDefinition,
} from '@kubernetes/client-node';

export const API = 'chaos-mesh.org/v1alpha1';
export const KINDS = ['PodChaos', 'NetworkChaos', 'TimeChaos', 'IOChaos'];

/** Names a folder with the real definitions, such as `config/crd/bases` of Chaos Mesh's source. */
const { CHAOS_MESH_DEFINITIONS = '' } = process.env;

export const HAS_REAL_DEFINITIONS = CHAOS_MESH_DEFINITIONS !== '';

/** The real definitions of Chaos Mesh if their folder is named, or else ones that accept any field. */
export function chaosDefinitions(): KubernetesObject[] {
  if (!HAS_REAL_DEFINITIONS)
    return [
      definitionOf(API, 'Workflow', 'workflows'),
      ...KINDS.map((kind) => definitionOf(API, kind)),
    ];
  const definitions = readdirSync(CHAOS_MESH_DEFINITIONS)
    .filter((name) => name.endsWith('.yaml'))
    .map((name) => readFileSync(join(CHAOS_MESH_DEFINITIONS, name), 'utf8'))
    .map((text) => loadYaml<Partial<V1CustomResourceDefinition>>(text));
  return ['Workflow', ...KINDS].map((kind) => {
    const definition = definitions.find(({ spec }) => spec?.names.kind === kind);
    if (definition === undefined)
      throw new Error(`${CHAOS_MESH_DEFINITIONS} does not define ${kind}`);
    return definition;
  });
}

/** A custom resource definition that accepts any fields. */
export function definitionOf(apiVersion: string, kind: string, plural = kind.toLowerCase()) {
  const [group, name] = apiVersion.split('/');
  const openAPIV3Schema = { type: 'object', x_kubernetes_preserve_unknown_fields: true };
  const version = { name, served: true, storage: true, schema: { openAPIV3Schema } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: 'Namespaced', names: { kind, plural }, versions: [version] },
  };
}
