// Describes the events of a trace in English.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/reporting.hpp"
#include "tools/report/causality/causal_trace.hpp"

namespace conclave {

/// Maps digests to the short names that the reader sees, such as `5e1aab3d28a6f7d7` to `value A`.
using ShortNames = std::map<std::string, std::string, std::less<>>;

/// Describes one event: `replica[3] decides value A for slot 1 in view 0`, or `client[0] sends request to replica[0]`.
std::string in_words(const CausalTrace& trace, const CausalTraceRow& row, const ShortNames& short_names = {});

/// An emitted record without its agent: `decides value A for slot 1 in view 0`. `json` has its fields, and `protocol`
/// is that of the agent.
std::string event_words(std::string_view name, std::string_view json, const Roster& roster, std::string_view protocol,
                        const ShortNames& short_names = {});

/// "term" for a protocol with majority quorums, as in Raft, and otherwise "view".
std::string_view view_word(std::string_view protocol);

/// Describes an instant in a few sentences: the records emitted then, and the losses of messages sent then. If there
/// are none, it describes the agents' inputs.
std::vector<std::string> what_happened(const CausalTrace& trace, std::int64_t time_ns);

/// Lists agents as ranges: `replica[0..2], replica[5]`.
std::string in_words(const std::set<std::uint32_t>& agents, const Roster& roster);

/// Like in_words(), but replaces a long list by a count, such as `40 agents`.
std::string agents_text(const std::set<std::uint32_t>& agents, const Roster& roster);

/// The value of a JSON object at a path such as `epoch.term`, as it is written; empty if there is none.
std::string_view value_at(std::string_view object, std::string_view path);

/// Describes why a message was dropped, such as `lost in transit`.
std::string_view in_words(DropReason reason);

/// The name of a kind of record with spaces for underscores: `pre prepare`.
std::string spoken(std::string_view name);

}  // namespace conclave
