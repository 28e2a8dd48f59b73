// One HTTP exchange with one node, over a connection that is kept for the next.

'use strict';

const { http, https } = require('./builtins.js');
const { TLSSocket } = require('./builtins.js').tls;
const { Deadline } = require('./deadline.js');
const { KadmosError, describe, invalid } = require('./errors.js');

/** @import { Agent, ClientRequest, IncomingMessage, RequestOptions } from 'node:http' */
/** @import { Request } from './cluster.js' */
/** @import { Json } from './values.js' */

const MAX_IDLE_CONNECTIONS = 16;
const MAX_IDLE_MILLIS = 30_000;
const MAX_TIMER_MILLIS = 2 ** 31 - 1;
const BLOCK_BYTES = 1 << 16;
/** With TLS 1.3, a node rejects a client's certificate only after the client has sent its request. */
const CERTIFICATE_REJECTED = /alert .*(certificate|unknown ca)/;

/** The response of a node or a proxy. */
class Reply {
  body = Buffer.alloc(0);
  /** Whether an earlier attempt of the request may have been applied. */
  followsUnknown = false;

  /**
   * @param {Node} node
   * @param {IncomingMessage} stream
   * @param {Deadline} requestedAt
   */
  constructor(node, stream, requestedAt) {
    this.node = node;
    this.stream = stream;
    this.status = stream.statusCode ?? 0;
    this.requestedAt = requestedAt;
    /** The seconds until the response began. */
    this.delay = (performance.now() - requestedAt.monotonic) / 1000;
  }

  /** @param {string} name */
  header(name) {
    return this.stream.headers[name.toLowerCase()]?.toString();
  }

  /** The body if it is JSON, and otherwise no fields. @returns {Json} */
  json() {
    try {
      return Object(JSON.parse(this.body.toString()));
    } catch {
      return {};
    }
  }

  /** The seconds between the heartbeats of a stream. A proxy may drop the header. */
  heartbeat() {
    return Number(this.header('Kadmos-Heartbeat')?.match(/^[1-9]\d{0,3}$/) ?? 20);
  }

  problem() {
    return this.status >= 400 ? this.json() : {};
  }

  /** Whether an error lacks the problem type that every error of a node has. */
  isFromProxy() {
    return !`${this.problem().type}`.startsWith('/problems/');
  }

  error(outcomeUnknown = false) {
    const location = this.status < 400 && this.header('Location');
    const { type, detail = location
      ? `redirects to ${location}, but the URL must be final, and a proxy must leave paths unchanged`
      : 'comes from a proxy or another server, not from a node' } = this.problem();
    const advice = this.status === 401 ? '; KADMOS_TOKEN, token or tokenFile must hold a valid token' : '';
    return new KadmosError(`${this.status} ${detail}${advice}${type ? ` (${type})` : ''}`,
      { type, status: this.status, outcomeUnknown });
  }
}

/** An exchange without a complete response. */
class Broken extends Error {
  /** Whether a shortened attempt has ended before the response began. */
  isAbandoned = false;

  /**
   * @param {unknown} cause
   * @param {import('node:net').Socket | null} socket
   * @param {boolean} wasConnected
   */
  constructor(cause, socket, wasConnected) {
    const advice = tlsAdvice(describe(cause), socket);
    super(describe(cause) + (advice ? `; ${advice}` : ''));
    this.hasTlsFailed = advice !== undefined;
    this.mayHaveArrived = wasConnected && !CERTIFICATE_REJECTED.test(describe(cause));
  }
}

/** The connections to one node. */
class Node {
  /** @type {import('node:tls').SecureContext | undefined} */
  #secureContext;
  /** Each connection has its own agent, because a request cannot choose among those of one agent. @type {Agent[]} */
  #idle = [];
  /** @type {Set<Agent>} */
  #busy = new Set();

  /**
   * @param {string} url
   * @param {() => import('node:tls').SecureContext} [tls]
   */
  constructor(url, tls) {
    if (url.includes('@')) throw invalid('a URL must not contain credentials; use KADMOS_TOKEN or the option token');
    if (!/^https?:\/\/[^?#\s]+$/i.test(url) || !URL.canParse(url)) {
      throw invalid(`a URL in KADMOS_URL or urls must have the form http://host:8080, not "${url}"`);
    }
    this.url = url.replace(/\/+$/, '');
    this.root = new URL(url).pathname.replace(/\/+$/, '');
    this.transport = /^https/i.test(url) ? https : http;
    this.tls = tls;
  }

  /** Behind a load balancer, the idle connections may all lead to a machine that has failed. */
  closeIdle() {
    this.#idle.splice(0).forEach(agent => agent.destroy());
  }

  close() {
    this.closeIdle();
    this.#busy.forEach(agent => agent.destroy());
  }

  /**
   * @param {Request} request
   * @param {number} timeout how long the node may be silent
   * @param {{ isNew: boolean, closesAfter: number[] }} connection whether to open one, and the statuses that close it
   */
  async exchange(request, timeout, { isNew, closesAfter }) {
    const secureContext = this.tls?.();
    if (secureContext !== this.#secureContext) this.closeIdle();
    this.#secureContext = secureContext;
    const agent = (isNew ? undefined : this.#idle.pop())
      ?? new this.transport.Agent({ keepAlive: true, timeout: MAX_IDLE_MILLIS, secureContext });
    this.#busy.add(agent);
    const reply = await this.#exchangeOn(agent, request, timeout).finally(() => this.#busy.delete(agent));
    if (request.isStream && reply.status === 200) return reply;
    const isUsable = secureContext === this.#secureContext && !closesAfter.includes(reply.status);
    if (isUsable && this.#idle.length < MAX_IDLE_CONNECTIONS) this.#idle.push(agent);
    else agent.destroy();
    return reply;
  }

  /** @type {(agent: Agent, request: Request, timeout: number) => Promise<Reply>} */
  async #exchangeOn(agent, request, timeout) {
    const { method, path, headers = {}, body, signal, isStream, maxBytes = Infinity, firstTimeout = timeout } = request;
    const requestedAt = new Deadline(0);
    const outgoing = this.#open({ method, path: this.root + path, signal, agent },
      { ...headers, 'Content-Length': body?.length.toString() });
    let wasConnected = false, silence = 0;
    // The timeout of a socket can take twice as long during a TLS handshake.
    const failAfter = (/** @type {number} */ seconds) => setTimeout(() => {
      silence = seconds;
      outgoing.destroy();
    }, Math.min(seconds * 1000, MAX_TIMER_MILLIS));
    let timer = failAfter(Math.min(firstTimeout, timeout));
    outgoing.on('socket', socket => {
      wasConnected = outgoing.reusedSocket;
      if (wasConnected) return;
      socket.once(socket instanceof TLSSocket ? 'secureConnect' : 'connect', () => wasConnected = true);
    });
    try {
      const response = new Promise((resolve, reject) => outgoing.on('response', resolve).on('error', reject));
      writeInBlocks(outgoing, body, timer);
      const reply = new Reply(this, await response, requestedAt), length = Number(reply.header('Content-Length'));
      if (length > maxBytes) throw new KadmosError(`the value must have at most ${maxBytes} bytes, not ${length}`);
      if (isStream && reply.status === 200) {
        outgoing.setTimeout(3 * reply.heartbeat() * 1000, () => outgoing.destroy());
        return reply;
      }
      clearTimeout(timer);
      timer = failAfter(timeout);
      const blocks = [];
      for await (const block of reply.stream) {
        blocks.push(block);
        timer.refresh();
      }
      reply.body = Buffer.concat(blocks);
      if (!outgoing.writableEnded) outgoing.destroy(); // the node has responded before it has read the body
      return reply;
    } catch (error) {
      outgoing.destroy();
      if (error instanceof KadmosError) throw error;
      const cause = silence ? `the node was silent for ${silence.toFixed(1)} seconds` : error;
      const isAbandoned = silence > 0 && silence < timeout;
      throw Object.assign(new Broken(cause, outgoing.socket, wasConnected), { isAbandoned });
    } finally {
      clearTimeout(timer);
    }
  }

  /**
   * @param {RequestOptions} options
   * @param {Record<string, string | undefined>} all
   */
  #open(options, all) {
    const headers = Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
    try {
      return this.transport.request(this.url, { ...options, headers });
    } catch (error) {
      throw invalid(`the token and the request must be valid in HTTP: ${describe(error)}`);
    }
  }
}

/** @type {(outgoing: ClientRequest, body: Buffer | undefined, timer: NodeJS.Timeout) => void} */
function writeInBlocks(outgoing, body, timer) {
  if (!body || body.length <= BLOCK_BYTES) {
    outgoing.end(body);
    return;
  }
  outgoing.write(body.subarray(0, BLOCK_BYTES), error => {
    if (!error) writeInBlocks(outgoing, body.subarray(BLOCK_BYTES), timer.refresh());
  });
}

/**
 * What to change if TLS has failed in a way that a retry would not remove.
 * @type {(message: string, socket: import('node:net').Socket | null) => string | undefined}
 */
function tlsAdvice(message, socket) {
  if (socket instanceof TLSSocket && socket.authorizationError) {
    return 'KADMOS_CA_FILE or caFile must name the issuer of a valid certificate for this host';
  }
  if (CERTIFICATE_REJECTED.test(message)) {
    return 'KADMOS_CERT_FILE or certFile must name a certificate that the node accepts';
  }
  return /wrong version number|packet length too long/.test(message)
    ? 'the URL must begin with http:// if the port does not use TLS' : undefined;
}

exports.Broken = Broken;
exports.Node = Node;
exports.Reply = Reply;
