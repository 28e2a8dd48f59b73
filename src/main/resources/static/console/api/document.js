// Adapts the node's OpenAPI document to the viewer.

import { ROOT } from '../common/api.js';

const MORE = 'x-additionalOperations';

/**
 * The node serves OpenAPI 3.1, which client generators read, with LOCK and other methods in an extension. The viewer
 * shows those methods only in an OpenAPI 3.2 document.
 */
export function forViewer(served) {
  const spec = { ...structuredClone(served), openapi: '3.2.0', servers: [{ url: location.origin + ROOT }] };
  for (const item of Object.values(spec.paths).filter(each => MORE in each)) {
    const { OPTIONS, ...others } = item[MORE];
    Object.assign(item, { options: OPTIONS, additionalOperations: others });
    delete item[MORE];
  }
  const { Key } = spec.components.parameters;
  const keys = spec.paths['/kv/{key}'];
  delete keys.parameters; // each operation gets the key as its first parameter, with its own example
  for (const { operation } of operationsOf({ paths: [keys] })) {
    operation.parameters = [{ ...Key, example: operation['x-example']?.key ?? Key.example }, ...operation.parameters ?? []];
    const { '*/*': any, ...specific } = operation.requestBody?.content ?? {};
    if (any) { // a request needs a real type, and the first one is preselected
      operation.requestBody.content = { 'text/plain': any, 'application/json': { example: { color: 'blue' } }, ...specific };
    }
  }
  return spec;
}

/** Every operation of a document, with its method as the document spells it. */
export function operationsOf(spec) {
  return Object.values(spec.paths).flatMap(item => Object.entries({ ...item, ...item.additionalOperations }))
    .filter(([, operation]) => operation.responses).map(([method, operation]) => ({ method, operation }));
}
