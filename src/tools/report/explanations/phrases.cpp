#include "tools/report/explanations/phrases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>

#include "core/component.hpp"
#include "core/hosting/disk_events.hpp"
#include "core/text/utf8.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "simulator/trace/format/line_fields.hpp"
#include "tools/report/causality/member_start.hpp"
#include "tools/report/explanations/job_result.hpp"

namespace conclave {

namespace {

// The events of core/.
const bool registered = add_phrases({
    {"fault_injected", "has a fault ({behaviour}): {what}"},
    {"disk_written", "writes {what} to its disk (write {write})"},
    {"disk_sync_started", "starts to sync its disk up to write {through}"},
    {"disk_synced", "has synced its disk up to write {through}, after a wait of {~waited}"},
    {"disk_blocked", "waits for its stalled disk"},
    {"disk_interrupted", "stops, and loses {lost} of {unsynced|unsynced write}"},
    {"disk_recovered", "restarts from {records|stored record}"},
    {"blocks_queued", "gives its executor the blocks up to slot {sequence}"},
    {"executor_awaited", "waits {~lasts} for its executor"},
    {"block_executed", "has executed the block of slot {sequence} in {~took}, after a wait of {~waited}"},
    {"work_unit_started", "starts number {number} of its {kind}"},
    {"work_unit_ended", "ends number {number} of the {kind}"},
});

std::int64_t whole(std::string_view value) {
  const bool negative = value.starts_with('-');
  std::int64_t number = 0;
  for (const char c : value.substr(negative ? 1 : 0)) {
    if (c < '0' || c > '9') break;
    number = number * 10 + (c - '0');
  }
  return negative ? -number : number;
}

std::string agent_name(std::int64_t number, const Roster& roster) {
  return number >= 0 && number < roster.size() ? roster.name(agent(static_cast<std::size_t>(number))) : "nobody";
}

std::string show(char as, std::string_view value, const Roster& roster, const ShortNames& short_names) {
  switch (as) {
    case '@': return agent_name(whole(value), roster);
    case '~': return rounded(Duration(whole(value)));
    case '#': return fmt::format("{:.2f}", static_cast<double>(whole(value)) / 1e6);
    default: break;
  }

  if (value == "null") return {};
  if (value.starts_with('"')) value = value.substr(1, value.size() - 2);
  const auto named = short_names.find(value);
  return named == short_names.end() ? cut_off(value, 80) : named->second;
}

std::string fill_phrase(std::string_view words, std::string_view json, const Roster& roster,
                        const ShortNames& short_names) {
  std::string out;
  for (std::size_t open = words.find('{'); open != words.npos; open = words.find('{')) {
    const std::size_t close = words.find('}', open);
    if (close == words.npos || close == open + 1) break;
    out += words.substr(0, open);
    std::string_view path = words.substr(open + 1, close - open - 1);
    const char as = path.front();
    if (as == '@' || as == '~' || as == '#') path.remove_prefix(1);
    const std::size_t bar = path.find('|');
    const std::string_view value = value_at(json, path.substr(0, bar));
    out += bar == path.npos ? show(as, value, roster, short_names) : counted(whole(value), path.substr(bar + 1));
    words.remove_prefix(close + 1);
  }
  out += words;
  return out.erase(out.find_last_not_of(' ') + 1);  // an empty last field leaves a trailing space
}

}  // namespace

std::string_view view_word(std::string_view protocol) {
  return traits_of(ProtocolKind::kName, protocol).replica.quorum == QuorumRule::majority ? "term" : "view";
}

std::string event_words(std::string_view name, std::string_view json, const Roster& roster, std::string_view protocol,
                        const ShortNames& short_names) {
  // Without writes or records there is nothing to count. An application, for one, keeps its state in files instead.
  if (name == DiskInterrupted::kName && value_at(json, "unsynced") == "0") return "stops, and loses its memory";
  if (name == DiskRecovered::kName && value_at(json, "records") == "0") return "restarts as a new process";

  const auto phrase = std::ranges::find(phrases(), name, &Phrase::record);
  if (phrase == phrases().end()) return "emits " + spoken(name);

  std::string words(phrase->words);
  constexpr std::string_view kNumberedView = "view {view}";
  if (const std::size_t at = words.find(kNumberedView); at != words.npos)
    words.replace(at, kNumberedView.size(), std::string(view_word(protocol)) + " {view}");
  return fill_phrase(words, json, roster, short_names);
}

std::string_view value_at(std::string_view object, std::string_view path) {
  const std::size_t dot = path.find('.');
  if (dot == path.npos) return LineFields::find(object, path);
  return value_at(member_start(object, path.substr(0, dot)), path.substr(dot + 1));
}

std::string agents_text(const std::set<std::uint32_t>& agents, const Roster& roster) {
  constexpr std::size_t kLengthMax = 60;
  const std::string names = in_words(agents, roster);
  return names.size() <= kLengthMax ? names : fmt::format("{} agents", agents.size());
}

std::string in_words(const CausalTrace& trace, const CausalTraceRow& row, const ShortNames& short_names) {
  std::string who = agent_name(row.agent, trace.roster());
  const std::string what = spoken(trace.subject(row));
  const std::string other = row.peer == index(kNobody) ? "several" : agent_name(row.peer, trace.roster());
  switch (row.kind) {
    case EventKind::started: return who + " starts";
    case EventKind::stopped: return fmt::format("the host of {} goes down", who);
    case EventKind::restarted: return fmt::format("the host of {} restarts", who);
    case EventKind::requested: return fmt::format("the workload gives request {} to {}", row.message, who);
    case EventKind::sent: return fmt::format("{} sends {} to {}", who, what, other);
    case EventKind::delivered: return fmt::format("{} processes {} from {}", who, what, other);
    case EventKind::dropped:
      return fmt::format("“{}” from {} to {} is {}", what, other, who, in_words(static_cast<DropReason>(row.reason)));
    case EventKind::timer: return fmt::format("a timer of {} fires", who);
    case EventKind::worked:
      return fmt::format("a computation or transfer of {} {}", who, row.amount ? "finishes" : "fails");
    case EventKind::emitted:
      if (trace.subject(row) == "job_accepted") return who + " " + job_result_words(trace, row);
      if (const std::string_view phrase = trace.phrase(row); !phrase.empty())
        return who + " " + fill_phrase(phrase, trace.text(row), trace.roster(), short_names);
      return who + " " +
             event_words(trace.subject(row), trace.text(row), trace.roster(), trace.protocol_of(agent(row.agent)),
                         short_names);
  }
  return who;
}

std::string in_words(const std::set<std::uint32_t>& agents, const Roster& roster) {
  std::string out;
  for (const Group& group : roster.groups()) {
    const std::uint32_t first = index(group.agents.first);
    for (std::uint32_t i = 0; i < group.agents.count; i++) {
      if (!agents.contains(first + i)) continue;
      std::uint32_t last = i;
      while (last + 1 < group.agents.count && agents.contains(first + last + 1)) last++;
      out += fmt::format("{}{}[{}", out.empty() ? "" : ", ", group.name, i);
      out += last > i ? fmt::format("..{}]", last) : "]";
      i = last;
    }
  }
  return out;
}

std::vector<std::string> what_happened(const CausalTrace& trace, std::int64_t time_ns) {
  constexpr std::size_t kSentencesMax = 6;
  std::vector<std::string> told, heard;
  for (const CausalTraceRow& row : trace.rows()) {
    const bool lost = row.kind == EventKind::dropped && trace.rows()[row.cause].time_ns == time_ns;
    const bool here = row.time_ns == time_ns;
    std::vector<std::string>& sentences = lost || row.kind == EventKind::emitted ? told : heard;
    if (!(lost || (here && (row.kind == EventKind::emitted || row.input()))) || sentences.size() == kSentencesMax)
      continue;
    if (std::string sentence = in_words(trace, row); std::ranges::count(sentences, sentence) == 0)
      sentences.push_back(std::move(sentence));
  }
  return told.empty() ? heard : told;
}

std::string_view in_words(DropReason reason) {
  switch (reason) {
    case DropReason::host_off: return "lost because a host is down";
    case DropReason::link_off: return "lost because a link is down";
    case DropReason::loss: return "lost in transit";
    case DropReason::partition: return "blocked by a partition";
    case DropReason::undecodable: return "discarded as corrupted";
    case DropReason::range: return "lost because the receiver is out of range";
  }
  return "lost because the receiver has crashed";  // CausalTraceRow::ignored()
}

std::string spoken(std::string_view name) {
  std::string out(name);
  std::replace(out.begin(), out.end(), '_', ' ');
  return out;
}

}  // namespace conclave
