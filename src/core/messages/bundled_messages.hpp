// Looks into messages that carry others. An envelope carries one (Record::enclosed()), and a bundle carries several
// independent ones, its entries, which it lists with `forwarded_at`. Other kinds that forward messages, such as a
// certificate, only quote them, and are no bundles.
#pragma once

#include <cstddef>

#include "core/record.hpp"

namespace conclave {

/// Call it before main(). Requires a kind with `forwarded_at`. Returns true.
bool declare_bundle(const RecordType& kind);
bool is_bundle(const RecordType& kind);

/// True if `holds` is true for the message or for one that it carries at any depth. A carrier is tested before its
/// content, and entries in their order.
template <class Predicate>
bool any_part(const Record& message, const Predicate& holds) {
  for (const Record* part = &message; part; part = part->enclosed()) {
    if (holds(*part)) return true;
    if (!part->type->forwarded || !is_bundle(*part->type)) continue;
    for (std::size_t at = 0; const Record* entry = part->forwarded_message(at); at++)
      if (any_part(*entry, holds)) return true;
  }
  return false;
}

/// True for a message that is no bundle and encloses nothing.
inline bool is_content(const Record& message) {
  return !message.enclosed() && !(message.type->forwarded && is_bundle(*message.type));
}

/// Calls `visit` for each message inside all envelopes and bundles, or for the message itself if it carries none.
template <class Visit>
void for_each_content(const Record& message, const Visit& visit) {
  any_part(message, [&visit](const Record& part) {
    if (is_content(part)) visit(part);
    return false;
  });
}

/// Returns the first message that for_each_content() visits, or an empty bundle itself.
const Record& first_content(const Record& message);

}  // namespace conclave
