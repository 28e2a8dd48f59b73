// The API page: Swagger UI on the node's OpenAPI document.

import { get, hasToken } from '../common/api.js';
import { element } from '../common/dom.js';
import { formatJson } from '../common/json.js';
import { openPage } from '../common/shell.js';
import { advice } from '../common/words.js';
import { forViewer, operationsOf } from './document.js';
import { sender } from './requests.js';

/** Shows a body as text. The viewer's own component would round large JSON numbers, and render images. */
function textBody(Original, { React }) {
  return props => typeof props.content === 'string'
    ? React.createElement('pre', { className: 'response-text', tabIndex: 0 }, readable(props.content, props.contentType))
    : React.createElement(Original, { ...props, contentType: 'application/octet-stream' });
}

function readable(text, type) {
  try {
    return /json/.test(type) ? formatJson(text) : text;
  } catch {
    return text; // lines of JSON, or a value with a wrong type
  }
}

/** Gives the field of a parameter its name. The viewer shows the name in another cell, and does not link the two. */
function namedField(Original, { React }) {
  return props => React.createElement('label', null,
    React.createElement('span', { className: 'unseen' }, props.description), React.createElement(Original, props));
}

/** Names the table of responses, which the viewer makes a landmark without a name. */
function namedResponses(Original, { React }) {
  return props => {
    const name = `Responses of ${props.method.toUpperCase()} ${props.path}`;
    const ref = wrapper => void wrapper?.querySelector('table[role="region"]')?.setAttribute('aria-label', name);
    return React.createElement('div', { ref }, React.createElement(Original, props));
  };
}

/** Shows only the operations. The viewer's own layout has a second main landmark, and skips a level of headings. */
function layout({ React }) {
  return ({ getComponent }) => React.createElement('div', { className: 'swagger-ui' },
    React.createElement(getComponent('SvgAssets')),
    React.createElement(getComponent('errors', true)),
    React.createElement('h2', { className: 'unseen' }, 'Operations'),
    React.createElement(getComponent('operations', true)));
}

/** Leaves out the heading and the sign-in, which the console has, and corrects how bodies and fields are shown. */
function consolePlugin(system) {
  return {
    components: { BaseLayout: layout(system), authorizeOperationBtn: () => null },
    wrapComponents: { responseBody: textBody, responses: namedResponses, JsonSchema_string: namedField, JsonSchema_boolean: namedField },
    afterLoad({ fn }) { // the viewer takes lines of JSON for JSON, and would put their example in quotes
      const sample = fn.getSampleSchema;
      fn.getSampleSchema = (schema, type, ...rest) => sample(schema, type === 'application/x-ndjson' ? 'text/plain' : type, ...rest);
    },
  };
}

openPage('API', async () => {
  let spec;
  try {
    spec = forViewer(await get('/v3/api-docs'));
  } catch (problem) {
    element('problem').textContent = advice(problem);
    return;
  }
  const operations = operationsOf(spec);
  const userFetch = sender(operations);
  SwaggerUIBundle({
    spec,
    domNode: element('operations'),
    plugins: [consolePlugin],
    supportedSubmitMethods: operations.map(operation => operation.method),
    tryItOutEnabled: true,
    displayRequestDuration: true,
    defaultModelsExpandDepth: -1,
    syntaxHighlight: false,
    validatorUrl: null,
    requestInterceptor: request => Object.assign(request, { url: request.url.replace(/\/kv\/[^?]*/, withSlashes), userFetch, curlOptions: curlOptions() }),
  });
});

/** The viewer does not quote an option, so the shell expands the variable, and the page never shows the token. */
function curlOptions() {
  return hasToken() ? ['-H "Authorization: Bearer $KADMOS_TOKEN"'] : [];
}

/**
 * The viewer encodes the slashes of a key. They stay encoded around dots, which a browser would resolve to another key,
 * and if they are adjacent, because some proxies merge them.
 */
function withSlashes(path) {
  const decoded = path.replaceAll('%2F', '/');
  return /\/\.\.?(\/|$)|\/\//.test(decoded) ? path : decoded;
}
