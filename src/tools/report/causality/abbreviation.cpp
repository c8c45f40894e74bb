#include "tools/report/causality/abbreviation.hpp"

#include <fmt/format.h>

#include "simulator/trace/format/line_fields.hpp"

namespace conclave {

namespace {

/// Values up to this size are kept even beyond the limit: names, numbers and digests.
constexpr std::size_t kSmallValueBytes = 40;
/// Members are left out from this many bytes beyond the limit on.
constexpr std::size_t kOverrunBytes = 256;

/// `end` is the size of `out` at which the limit is reached.
void abbreviate_members(std::string_view object, std::size_t end, std::string& out) {
  char separator = '{';
  for (LineFields fields(object); fields.next(); separator = ',') {
    out += separator;
    if (out.size() + fields.key().size() > end + kOverrunBytes) {
      out += R"("...":"more fields are in the trace")";
      separator = ',';
      break;
    }

    out.append("\"").append(fields.key()).append("\":");
    const std::string_view value = fields.value();
    // One value may take half of what is left, so that later ones have room.
    if (value.size() <= kSmallValueBytes || out.size() + 2 * value.size() <= end) {
      out += value;
    } else if (value.starts_with('{')) {
      abbreviate_members(value, end, out);
    } else {
      out += fmt::format(R"json("({} bytes, see the trace)")json", value.size());
    }
  }
  out += separator == '{' ? "{}" : "}";
}

}  // namespace

void append_abbreviated(std::string_view object, std::size_t limit, std::string& out) {
  if (object.size() <= limit) {
    out += object;
  } else {
    abbreviate_members(object, out.size() + limit, out);
  }
}

}  // namespace conclave
