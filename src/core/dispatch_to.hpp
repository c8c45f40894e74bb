// Dispatches a record to one of several handlers, without a separate list of their kinds.
#pragma once

#include <utility>

#include "core/record.hpp"

namespace conclave {

/// Deduces the kind of record that a handler takes. Only its type is used, so it has no definition.
template <class Handler, class Result, class Kind>
Kind handled_kind(Result (Handler::*)(const Kind&) const);

/// Calls the handler whose parameter has the record's kind, and returns false if there is none. Each handler is a
/// lambda that takes one `const Kind&`. They are tried in their order, so the frequent kinds should come first.
template <class... Handlers>
bool dispatch_to(const Record& record, Handlers... handlers) {
  return dispatch<decltype(handled_kind(&Handlers::operator()))...>(record, Overload{std::move(handlers)...});
}

}  // namespace conclave
