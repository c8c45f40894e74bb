#include "tools/report/causality/event_packer.hpp"

#include <algorithm>
#include <fstream>
#include <limits>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "core/text/json.hpp"
#include "simulator/run/waits/run_paths.hpp"
#include "simulator/trace/format/trace_writer.hpp"
#include "simulator/trace/vote_sample.hpp"
#include "tools/report/causality/raw_stream.hpp"

namespace conclave {

namespace {

/// This file holds the header of a trace, and then the CausalEvents.
constexpr std::string_view kPackedEventsFile = "packed_events";

/// Sets only the fields that TraceWriter writes for this kind of event.
CausalTraceRow row_of_event(const Event& event) {
  CausalTraceRow row{.time_ns = nanoseconds(event.time),
                     .number = event.number,
                     .message = event.message,
                     .amount = event.amount,
                     .agent = index(event.agent),
                     .kind = event.kind,
                     .faults = event.faults};
  if (row.kind == EventKind::sent || row.arrival()) row.peer = index(event.peer);
  if (row.kind == EventKind::dropped) row.reason = static_cast<std::uint8_t>(event.amount);
  if (row.kind == EventKind::worked) row.message = static_cast<std::uint64_t>(event.held_back.count());
  if (row.arrival()) {
    row.amount = static_cast<std::uint64_t>(std::max(event.held_back, Duration::zero()).count());
    row.copy = static_cast<std::uint8_t>(std::min(event.copy, 255u));
  }
  return row;
}

class EventPacker final : public TraceSubstitute, public OmittedVoteCounter {
 public:
  EventPacker(std::string header, const Roster& roster, std::uint64_t vote_share)
      : header_(std::move(header)), roster_(roster), vote_share_(vote_share), builder_(roster.size()) {}

  EventKinds interests() const override { return EventKinds::all(); }
  std::uint64_t vote_share() const override { return vote_share_; }

  void observe(const Event& event) override {
    CausalTraceRow row = row_of_event(event);
    std::string_view subject = event.type ? event.type->name : row.arrival() ? "unknown" : "";
    if (row.kind == EventKind::worked) subject = event.copy == 1 ? "transfer" : "computation";
    builder_.add(row, subject, event.record ? json_.of(*event.record) : std::string_view());

    if (vote_share_ > 1 && event.kind == EventKind::sent && event.copy > 0)
      broadcasts_.push_back({.row = rows_, .receivers = event.copy + 1});
    rows_++;
  }

  void add_omitted_votes(std::size_t fault, std::uint64_t deliveries) override {
    if (fault >= omitted_votes_.size()) omitted_votes_.resize(fault + 1);
    omitted_votes_[fault] += deliveries;
  }

  void read_paths(RunPaths&) override {}

  void write(const std::filesystem::path& folder) override {
    Output out(folder / kPackedEventsFile);
    const TraceWriter header(out, header_, roster_);
    CausalEvents events = std::move(builder_).finish();
    events.vote_share = vote_share_;
    events.broadcasts = std::move(broadcasts_);
    events.omitted_votes = std::move(omitted_votes_);
    RawWriter{out}(events);
    out.close();
  }

 private:
  const std::string header_;
  const Roster& roster_;
  const std::uint64_t vote_share_;
  CausalEventsBuilder builder_;
  std::uint32_t rows_ = 0;
  std::vector<BroadcastRow> broadcasts_;
  std::vector<std::uint64_t> omitted_votes_;
  RecordJson json_;
};

}  // namespace

std::unique_ptr<TraceSubstitute> make_event_packer(std::string header, const Roster& roster, std::uint64_t vote_share) {
  const bool has_limits = !parse_json<nlohmann::json>(header).value("limited_agents", nlohmann::json()).empty();
  return std::make_unique<EventPacker>(std::move(header), roster, has_limits ? 1 : vote_share);
}

CausalTrace packed_trace(const std::filesystem::path& folder) {
  const TraceReader header(folder / kPackedEventsFile);
  std::ifstream in(folder / kPackedEventsFile, std::ios::binary);
  in.exceptions(std::ios::failbit | std::ios::badbit);
  in.ignore(std::numeric_limits<std::streamsize>::max(), '\n');

  CausalEvents events;
  RawReader{in}(events);
  return {header, std::move(events)};
}

}  // namespace conclave
