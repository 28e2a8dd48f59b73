// Formats JSON by changing only the white space between its tokens.

const TOKEN = /"(?:[^"\\]+|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;
/** Deeper levels get no more indentation, because its size would grow with the square of the depth. */
const MAX_INDENTED_LEVELS = 40;

/**
 * Indents JSON. Parsing and printing it would round large numbers, rewrite escapes, and reorder or drop fields.
 *
 * @throws SyntaxError if the text is not JSON
 */
export function formatJson(text) {
  JSON.parse(text);
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.min(depth, MAX_INDENTED_LEVELS))}`;
  return text.match(TOKEN).map(token => {
    switch (token) {
      case '{': case '[':
        depth++;
        return token + newLine();
      case '}': case ']':
        depth--;
        return newLine() + token;
      case ',':
        return token + newLine();
      case ':':
        return ': ';
      default:
        return token.startsWith('"') ? token : token.replace(/\s/g, '');
    }
  }).join('') + (text.endsWith('\n') ? '\n' : '');
}
