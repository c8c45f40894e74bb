#include "tools/report/causality/causal_events.hpp"

#include <algorithm>
#include <utility>

#include "core/faults/fault_events.hpp"
#include "core/messages/bundled_messages.hpp"
#include "core/user_error.hpp"
#include "simulator/trace/format/line_fields.hpp"
#include "tools/report/causality/abbreviation.hpp"
#include "tools/report/causality/member_start.hpp"

namespace conclave {

namespace {

// Bytes of JSON that are kept of one message or record, and of a message once all texts together are large.
constexpr std::size_t kBodyBytesMax = 1024;
constexpr std::size_t kRecordBytesMax = 4096;
constexpr std::size_t kLateBodyBytesMax = 128;
constexpr std::size_t kManyTextBytes = std::size_t{24} << 20;

/// Records whose lists the report reads.
constexpr std::string_view kWholeRecords[] = {"bundles_begun", "bundle_agreed", "certified"};

/// All messages between programs are one kind of record. Users know them by the `type` in their body.
constexpr std::string_view kProgramMessage = "node_message";

/// The kind of the innermost message in a body of this kind.
std::string_view innermost_kind(std::string_view kind, std::string_view body) {
  while (body.find("body\"") != std::string_view::npos) {  // far cheaper than a pass over the fields
    body = member_start(body, "body");
    const std::string_view inner = LineFields::find_text(body, kind == kProgramMessage ? "type" : "name");
    if (inner.empty()) return kind;
    if (kind == kProgramMessage) return inner;
    kind = inner;
  }
  return kind;
}

/// Like innermost_kind(), but a bundle has the kind of its first entry, as in first_content().
std::string_view content_kind(std::string_view kind, std::string_view body) {
  const std::string_view innermost = innermost_kind(kind, body);
  const RecordType* type = body.find(":[{") == std::string_view::npos ? nullptr : find_record_type(innermost);
  if (!type || !is_bundle(*type)) return innermost;

  // The first entry is the first record that begins inside the bundle's list.
  constexpr std::string_view kRecordStart = "{\"name\":\"";
  const std::size_t bundle = body.find(std::string(kRecordStart) + std::string(innermost) + '"');
  const std::size_t entry = body.find(kRecordStart, body.find(":[{", bundle == std::string_view::npos ? 0 : bundle));
  if (entry == std::string_view::npos) return innermost;
  return content_kind(LineFields::find_text(body.substr(entry), "name"), body.substr(entry));
}

}  // namespace

CausalEventsBuilder::CausalEventsBuilder(std::uint32_t agents) : agents_(agents) {
  events_.behaviours.resize(agents);
}

void CausalEventsBuilder::add(CausalTraceRow& row, std::string_view subject, std::string_view text) {
  if (events_.rows.size() >= kNoRow) throw UserError("the trace is too long for a report");

  row.text_begin = events_.texts.size();
  if (!text.empty()) text = keep_text(row, subject, text);
  row.subject = number_of(row.kind == EventKind::sent ? content_kind(subject, text) : subject);
  find_cause(row);

  const bool is_injection = row.kind == EventKind::emitted && subject == FaultInjected::kName;
  if (is_injection) note_fault(row, text);
  if (is_injection || row.kind == EventKind::stopped || row.kind == EventKind::restarted)
    events_.process_faults.push_back(static_cast<std::uint32_t>(events_.rows.size()));

  note_downtime(row);
  events_.rows.push_back(row);
}

/// If messages take no time, an arrival can come before its departure in the trace. Its cause is then linked here.
CausalEvents CausalEventsBuilder::finish() && {
  for (const std::uint32_t at : early_)
    if (CausalTraceRow row = events_.rows[at]; link(row)) events_.rows.replace(at, row);
  return std::move(events_);
}

/// Returns the text as it is kept.
std::string_view CausalEventsBuilder::keep_text(CausalTraceRow& row, std::string_view subject, std::string_view text) {
  const bool record = row.kind == EventKind::emitted;
  const std::size_t limit = record                            ? kRecordBytesMax
                            : row.text_begin < kManyTextBytes ? kBodyBytesMax
                                                              : kLateBodyBytesMax;
  if (text.size() > limit && (!record || std::ranges::find(kWholeRecords, subject) == std::end(kWholeRecords))) {
    abbreviated_.clear();
    append_abbreviated(text, limit, abbreviated_);
    text = abbreviated_;
  }

  events_.texts.append(text);
  row.text_size = static_cast<std::uint32_t>(text.size());
  return text;
}

std::uint32_t CausalEventsBuilder::number_of(std::string_view name) {
  if (name.empty()) return 0;
  std::uint32_t& recent =
      recent_numbers_[(name.size() * 31 + static_cast<unsigned char>(name.back())) % recent_numbers_.size()];
  if (events_.names[recent] == name) return recent;

  auto found = numbers_.find(name);
  if (found == numbers_.end()) {
    found = numbers_.emplace(name, events_.names.size()).first;
    events_.names.emplace_back(name);
  }
  return recent = found->second;
}

/// Sets the row's cause, and remembers the row as a possible cause of later ones.
void CausalEventsBuilder::find_cause(CausalTraceRow& row) {
  const auto at = static_cast<std::uint32_t>(events_.rows.size());
  AgentState& state = agents_[row.agent];
  row.cause = at;
  if (row.arrival()) {
    if (!link(row)) early_.push_back(at);
  } else if (state.last_input != kNoRow && !row.input()) {
    row.cause = state.last_input;
  }

  if (row.kind == EventKind::sent) {
    state.has_gaps = state.has_gaps || row.message != state.sent.size();
    state.sent.push_back({at, row.subject});
  }
  if (row.input()) {
    state.last_input = at;
    state.last_input_ignored = false;
  }
}

/// Links an arrival to its departure. Returns false if the message has not left yet. An agent numbers its messages in
/// the order in which they leave, and mostly without gaps.
bool CausalEventsBuilder::link(CausalTraceRow& arrival) const {
  const std::vector<SentMessage>& sent = agents_[arrival.peer].sent;
  std::size_t rank = arrival.message;
  const auto number_of_sent = [this](SentMessage one) { return events_.rows[one.row].message; };
  if (agents_[arrival.peer].has_gaps && (rank >= sent.size() || number_of_sent(sent[rank]) != arrival.message)) {
    rank = static_cast<std::size_t>(std::ranges::lower_bound(sent, arrival.message, {}, number_of_sent) - sent.begin());
    if (rank < sent.size() && number_of_sent(sent[rank]) != arrival.message) return false;
  }

  if (rank >= sent.size()) return false;
  arrival.cause = sent[rank].row;
  arrival.subject = sent[rank].subject;
  return true;
}

void CausalEventsBuilder::note_fault(const CausalTraceRow& row, std::string_view text) {
  std::vector<std::string>& behaviours = events_.behaviours[row.agent];
  const std::string_view behaviour = LineFields::find_text(text, "behaviour");
  if (std::ranges::find(behaviours, behaviour) == behaviours.end()) behaviours.emplace_back(behaviour);

  const FaultEffect effect = effect_of(LineFields::find_text(text, "what"));
  if (effect == FaultEffect::crashed) agents_[row.agent].crash = row.faults;
  if (is_process_restart(effect)) agents_[row.agent].crash.reset();
}

/// A message to a crashed agent counts as dropped, unless the agent reacts to it after all.
void CausalEventsBuilder::note_downtime(CausalTraceRow& row) {
  AgentState& state = agents_[row.agent];
  if (row.kind == EventKind::delivered && state.crash) {
    row.faults = *state.crash;
    row.kind = EventKind::dropped;
    row.reason = kDropReasons;
    state.last_input_ignored = true;
  } else if (!row.arrival() && std::exchange(state.last_input_ignored, false)) {
    CausalTraceRow input = events_.rows[row.cause];
    input.kind = EventKind::delivered;
    input.faults = {};
    events_.rows.replace(row.cause, input);
  }
}

}  // namespace conclave
