// An OpenID provider on loopback, with a new signing key at each start. Its access tokens are JWTs that last a second.
// Arguments: port, certificate file, key file.
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import Provider from 'oidc-provider';

const [port, certificate, key] = process.argv.slice(2);
const signingKey = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' });
const provider = new Provider(`https://127.0.0.1:${port}`, {
  clients: [{
    client_id: 'deploy-job', client_secret: 'secret', grant_types: ['client_credentials'], redirect_uris: [],
    response_types: [],
  }],
  jwks: { keys: [{ ...signingKey, kid: randomUUID() }] },
  ttl: { ClientCredentials: 1 },
  features: {
    devInteractions: { enabled: false },
    clientCredentials: { enabled: true },
    resourceIndicators: {
      defaultResource: () => 'urn:kadmos',
      getResourceServerInfo: () => ({ scope: '', audience: 'kadmos', accessTokenFormat: 'jwt' }),
    },
  },
});
createServer({ cert: readFileSync(certificate), key: readFileSync(key) }, provider.callback())
  .listen(Number(port), '127.0.0.1');
