// What events of a trace say, in words.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/reporting.hpp"
#include "report/causal_trace.hpp"

namespace conclave {

/// Short names for digests: `5e1aab3d28a6f7d7` is `a` to the reader.
using ShortNames = std::map<std::string, std::string, std::less<>>;

/// `replica[3] decides a for slot 1 in view 0`, `client[0] sends request to replica[0]`.
std::string in_words(const CausalTrace& trace, const CausalTraceRow& row, const ShortNames& short_names = {});

/// An emitted record without its agent: `decides a for slot 1 in view 0`. `json` has its fields.
std::string event_words(std::string_view name, std::string_view json, const Roster& roster,
                        const ShortNames& short_names = {});

/// What was lost of what was said at that moment, and what agents came to; if there was no such thing, what they heard.
/// A few sentences.
std::vector<std::string> what_happened(const CausalTrace& trace, std::int64_t time_ns);

/// `replica[0..2], replica[5]`
std::string in_words(const std::set<std::uint32_t>& agents, const Roster& roster);

/// The same, but a long list is given as its length.
std::string agents_text(const std::set<std::uint32_t>& agents, const Roster& roster);

/// The value of a JSON object at a path such as `epoch.term`, as it is written; empty if there is none.
std::string_view value_at(std::string_view object, std::string_view path);

/// Of a message that will not arrive: `lost in transit`.
std::string_view in_words(DropReason reason);

/// The kind of a message or record as people say it: `pre prepare`.
std::string spoken(std::string_view name);

}  // namespace conclave
