#include "core/messages/bundled_messages.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/assert.hpp"

namespace conclave {

namespace {

std::vector<std::uint32_t>& bundle_tags() {
  static std::vector<std::uint32_t> tags;
  return tags;
}

}  // namespace

bool declare_bundle(const RecordType& kind) {
  CONCLAVE_ASSERT(kind.forwarded != nullptr);
  bundle_tags().push_back(kind.tag);
  return true;
}

bool is_bundle(const RecordType& kind) {
  return kind.forwarded && std::ranges::count(bundle_tags(), kind.tag) > 0;
}

const Record& first_content(const Record& message) {
  const Record& inner = message.innermost();
  const Record* entry = is_bundle(*inner.type) ? inner.forwarded_message(0) : nullptr;
  return entry ? first_content(*entry) : inner;
}

}  // namespace conclave
