// The services of a parsed schema, as a client of grpc-js needs them; part of the joined taactl. The loader of gRPC would also make
// the descriptors of all messages, which only a server with reflection reads, and which take a tenth of a second.

/** @returns the definitions by the full names of the services */
export function servicesOf(namespace, conversion) {
  if (namespace.methodsArray === undefined)
    return Object.assign({}, ...(namespace.nestedArray ?? []).map((inner) => servicesOf(inner, conversion)));
  const service = namespace.fullName.slice(1);
  const writer = (type) => (value) => type.encode(type.fromObject(value)).finish();
  const reader = (type) => (bytes) => type.toObject(type.decode(bytes), conversion);
  const methods = namespace.methodsArray.map((method) => {
    const { resolvedRequestType: request, resolvedResponseType: response } = method.resolve();
    const definition = {
      path: `/${service}/${method.name}`,
      requestStream: method.requestStream === true,
      responseStream: method.responseStream === true,
      requestSerialize: writer(request),
      requestDeserialize: reader(request),
      responseSerialize: writer(response),
      responseDeserialize: reader(response),
    };
    return [method.name, definition];
  });
  return { [service]: Object.fromEntries(methods) };
}
