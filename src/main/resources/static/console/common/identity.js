// What the current token may do. The console hides what would be rejected; the node makes the decision.

export class Identity {
  /** @param whoami the response of /auth/whoami */
  constructor(whoami) {
    this.hasToken = whoami.authentication !== 'none';
    this.name = whoami.identities.join(', ') || whoami.subject || 'token';
    this.rules = whoami.rules;
  }

  /** The prefixes under which the token has a permission. */
  prefixes(permission) {
    return [...new Set(this.rules.filter(rule => rule.allow.includes(permission)).map(rule => rule.prefix))];
  }

  /** Whether the token has a permission for a key, or for any key if none is given. */
  may(permission, key) {
    return this.prefixes(permission).some(prefix => key === undefined || key.startsWith(prefix));
  }

  get seesCluster() {
    return this.may('admin') || this.may('monitor');
  }

  get seesKeys() {
    return this.may('read') || this.may('write');
  }
}
