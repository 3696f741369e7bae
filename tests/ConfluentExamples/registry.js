// What the examples need over HTTP: a schema registry that checks no schemas, three issuers of tokens, and a text whose words they count.
const http = require('http');
const { text } = require('stream/consumers');
const { addresses } = require('./cluster');

const schemas = [];
const keys = {};
let associations = [];

const now = Math.floor(Date.now() / 1000);
const token = exports.token = [{ alg: 'none' }, { sub: 'ada', iat: now, exp: now + 86400 }]
  .map(part => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`).join('');

const versionsOf = subject => schemas.filter(one => one.subject === subject);
const find = (subject, body) => versionsOf(subject).find(one => one.schema === JSON.parse(body).schema);

// A route gets what its pattern captures, the body, the headers and the URL. If it returns nothing, the response is 404.
const routes = {
  'GET /text': () => 'river lock river\nriver gate lock',
  'POST /token': (body, { authorization }) => (authorization === `Basic ${btoa('ada:secret')}` || body.includes('client_secret=secret'))
    && { access_token: token, token_type: 'Bearer', expires_in: 3600 },
  'GET /azure': (_, { metadata }, url) => metadata === 'true' && /\?api-version=.+&resource=.+&client_id=ada$/.test(url)
    && { access_token: token, token_type: 'Bearer', expires_in: '3600' },
  'POST /': body => body.includes('Action=GetWebIdentityToken') && `<GetWebIdentityTokenResponse><GetWebIdentityTokenResult>
    <WebIdentityToken>${token}</WebIdentityToken><Expiration>${new Date(Date.now() + 3600000).toISOString()}</Expiration>
    </GetWebIdentityTokenResult></GetWebIdentityTokenResponse>`,
  'GET /subjects': (_, headers) => headers.authorization === `Bearer ${token}`
    && [headers['target-sr-cluster'], headers['confluent-identity-pool-id']],
  'GET /schemas/ids/(.+)': id => schemas[id - 1],
  'GET /subjects/(.+)/versions/(.+)': (subject, version) => versionsOf(subject).at(version === 'latest' ? -1 : version - 1),
  'POST /subjects/(.+)/versions': (subject, body) => ({
    id: find(subject, body)?.id
      ?? schemas.push({ ...JSON.parse(body), subject, id: schemas.length + 1, version: versionsOf(subject).length + 1 }),
  }),
  'POST /subjects/(.+)': find,
  'POST /dek-registry/v1/keks': body => keys[JSON.parse(body).name] = JSON.parse(body),
  'POST /dek-registry/v1/keks/(.+)': (name, body) => keys[name] = { ...JSON.parse(body), version: 1, ts: Date.now() },
  'GET /dek-registry/v1/keks/(.+)': name => keys[name.split('/versions/')[0]],
  'POST /associations': body => {
    const request = JSON.parse(body);
    associations.push(...request.associations.map(one => ({ ...request, ...one })));
    return request;
  },
  'GET /associations/resources/-/(.+)': name => associations.length > 0 && associations.filter(one => one.resourceName === name),
  'DELETE /associations/resources/(.+)': id => associations = associations.filter(one => one.resourceId !== id),
};

async function respond(request, response) {
  const line = `${request.method} ${decodeURIComponent(request.url.split('?')[0])}`;
  const route = Object.keys(routes).find(pattern => line.match(`^${pattern}$`));
  const result = route && routes[route](...line.match(route).slice(1), await text(request), request.headers, request.url);
  response.writeHead(result ? 200 : 404, { 'Content-Type': 'application/json' });
  response.end(typeof result === 'string' ? result : JSON.stringify(result || { error_code: 40401, message: `Nothing for ${line}` }));
}

exports.startRegistry = () => new Promise(done => http.createServer(respond).listen(...addresses.registry.split(':').reverse(), done));
