// Turns a trace into a Perfetto trace: a protobuf of packets, of which the first describe tracks and the others are
// instants on them. Slices follow, on further tracks below their agents. Field numbers are those of
// protos/perfetto/trace in the sources of Perfetto.
//
// Groups are plain tracks and not processes: the viewer orders processes by how busy they are, and the tracks in them
// by name, so that replica[10] would come before replica[2]. Only children of plain tracks keep a given order.

#include <fmt/format.h>

#include <algorithm>
#include <protozero/pbf_builder.hpp>
#include <set>
#include <string>
#include <vector>

#include "core/text/json.hpp"
#include "simulator/trace/export/exporters.hpp"
#include "simulator/trace/export/perfetto_annotations.hpp"
#include "simulator/trace/export/trace_slices.hpp"
#include "simulator/trace/format/causal_order.hpp"
#include "simulator/trace/format/line_fields.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

namespace {

enum class Trace : protozero::pbf_tag_type { packet = 1 };
enum class Packet : protozero::pbf_tag_type { timestamp = 8, sequence = 10, track_event = 11, track_descriptor = 60 };
enum class Track : protozero::pbf_tag_type { uuid = 1, name = 2, parent = 5, child_ordering = 11, rank = 12 };
enum class Instant : protozero::pbf_tag_type {
  annotation = 4,
  type = 9,
  track = 11,
  category = 22,
  name = 23,
  flow = 47,
  ending_flow = 48
};

constexpr std::int32_t kExplicitOrder = 3;  ///< TrackDescriptor.EXPLICIT
constexpr std::int32_t kTypeBegin = 1;      ///< TrackEvent.TYPE_SLICE_BEGIN
constexpr std::int32_t kTypeEnd = 2;        ///< TrackEvent.TYPE_SLICE_END
constexpr std::int32_t kTypeInstant = 3;    ///< TrackEvent.TYPE_INSTANT
constexpr std::uint32_t kSequence = 1;      ///< any but 0: all packets are from one writer

/// Arrows are numbered by the place of their arrival in the trace. Each needs its own number at both ends: of two
/// arrivals with one number, the viewer draws the arrow of the first only.
struct Arrow {
  MessageId message;
  std::uint64_t number;
  const std::string* enclosed_kind = nullptr;  ///< It is set when a message inside an envelope is sent.

  bool operator<(const Arrow& other) const { return std::tie(message, number) < std::tie(other.message, other.number); }
};

/// All arrows, those of a message together.
std::vector<Arrow> find_arrows(const std::filesystem::path& trace) {
  std::vector<Arrow> arrows;
  CausalReader reader(trace, TraceDetail::head);
  while (const TraceEvent* event = reader.next())
    if (event->arrival()) arrows.push_back({event->message, reader.position()});
  std::sort(arrows.begin(), arrows.end());
  return arrows;
}

class PerfettoWriter {
 public:
  PerfettoWriter(const Roster& roster, std::vector<Arrow> arrows, Output& out)
      : roster_(roster), arrows_(std::move(arrows)), out_(out), slices_(roster) {
    for (const AgentId id : AgentRange{agent(0), roster.size()}) names_.push_back(printable(roster.name(id)));
  }

  void write_tracks();
  /// Writes nothing and returns false unless `line` is valid JSON without white space.
  bool write_event(const TraceEvent& event, std::string_view line, std::uint64_t position);
  /// Call it after the last event. `work_table` need not exist.
  void write_slices(const std::filesystem::path& work_table);

 private:
  std::uint64_t track_of(AgentId id) const { return 1 + roster_.groups().size() + index(id); }
  void write_track(std::uint64_t uuid, std::uint64_t parent, const std::string& name, std::uint64_t rank);
  void write_flows(const TraceEvent& event, std::uint64_t position, protozero::pbf_builder<Instant>& instant) const;
  void write_slice(const TraceSlice& slice, std::uint64_t track);
  /// Returns the event's title, which names a message by the kind inside its envelopes.
  std::string unwrapped_title(const TraceEvent& event, std::string_view line, std::uint64_t position);
  template <class Fill>
  void build_packet(Fill&& fill);

  const Roster& roster_;
  std::vector<Arrow> arrows_;
  Output& out_;
  TraceSlices slices_;
  std::set<std::string, std::less<>> enclosed_kinds_;
  std::vector<std::string> names_;  ///< by agent
  std::string packet_;              ///< scratch
  PerfettoAnnotations annotations_{packet_};
};

template <class Fill>
void PerfettoWriter::build_packet(Fill&& fill) {
  packet_.clear();
  protozero::pbf_builder<Trace> trace(packet_);
  protozero::pbf_builder<Packet> packet(trace, Trace::packet);
  packet.add_uint32(Packet::sequence, kSequence);
  fill(packet);
}

void PerfettoWriter::write_tracks() {
  std::uint64_t group_track = 0;
  for (const Group& group : roster_.groups()) {
    group_track++;
    write_track(group_track, 0, printable(group.name), group_track);
    for (const AgentId id : group.agents) {
      const std::string name = names_[index(id)] + (roster_.honest(id) ? "" : " (faulty)");
      write_track(track_of(id), group_track, name, group.agents.rank(id));
    }
  }
}

void PerfettoWriter::write_track(std::uint64_t uuid, std::uint64_t parent, const std::string& name,
                                 std::uint64_t rank) {
  build_packet([&](protozero::pbf_builder<Packet>& packet) {
    protozero::pbf_builder<Track> track(packet, Packet::track_descriptor);
    track.add_uint64(Track::uuid, uuid);
    track.add_string(Track::name, name);
    if (parent != 0) track.add_uint64(Track::parent, parent);
    if (parent == 0) track.add_enum(Track::child_ordering, kExplicitOrder);
    track.add_int32(Track::rank, static_cast<std::int32_t>(rank));
  });
  out_.write(packet_);
}

bool PerfettoWriter::write_event(const TraceEvent& event, std::string_view line, std::uint64_t position) {
  bool valid = false;
  build_packet([&](protozero::pbf_builder<Packet>& packet) {
    packet.add_uint64(Packet::timestamp, static_cast<std::uint64_t>(nanoseconds(event.time)));
    protozero::pbf_builder<Instant> instant(packet, Packet::track_event);
    instant.add_enum(Instant::type, kTypeInstant);
    instant.add_uint64(Instant::track, track_of(event.agent));
    const std::string_view category = name(event.kind);
    instant.add_string(Instant::category, category.data(), category.size());
    instant.add_string(Instant::name, unwrapped_title(event, line, position));
    write_flows(event, position, instant);
    const std::string_view peer = event.peer == kNobody ? std::string_view() : names_[index(event.peer)];
    valid = annotations_.add(line, peer, instant, static_cast<protozero::pbf_tag_type>(Instant::annotation));
  });
  if (!valid) return false;
  out_.write(packet_);
  slices_.observe(event, line);
  return true;
}

std::string PerfettoWriter::unwrapped_title(const TraceEvent& event, std::string_view line, std::uint64_t position) {
  const std::string* kind = nullptr;
  if (event.arrival()) {
    const auto arrow = std::lower_bound(arrows_.begin(), arrows_.end(), Arrow{event.message, position});
    if (arrow != arrows_.end()) kind = arrow->enclosed_kind;
  } else if (event.kind == EventKind::sent) {
    const std::string_view innermost = LineFields::find_text(line, "innermost_kind");
    if (!innermost.empty() && innermost != event.subject) kind = &*enclosed_kinds_.emplace(innermost).first;
    auto arrow = std::lower_bound(arrows_.begin(), arrows_.end(), Arrow{event.message, 0});
    for (; arrow != arrows_.end() && arrow->message == event.message; ++arrow) arrow->enclosed_kind = kind;
  }
  if (!kind) return title(event);

  TraceEvent unwrapped;
  unwrapped.kind = event.kind;
  unwrapped.subject = *kind;
  return title(unwrapped);
}

void PerfettoWriter::write_slices(const std::filesystem::path& work_table) {
  slices_.add_work(work_table);

  // Slices on one track must nest, so each lane is a track. The viewer merges neighbouring tracks of one name.
  std::uint64_t next_track = 1 + roster_.groups().size() + roster_.size(), first_lane = 0;
  const TraceSlice* previous = nullptr;
  for (const TraceSlice& slice : slices_.arranged()) {
    if (!previous || previous->agent != slice.agent || previous->track != slice.track) first_lane = next_track;
    previous = &slice;

    const std::uint64_t track = first_lane + slice.lane;
    if (track == next_track)
      write_track(next_track++, slice.agent == kNobody ? 0 : track_of(slice.agent), std::string(slice.track), track);
    write_slice(slice, track);
  }
}

/// The viewer marks a slice without an end as unfinished.
void PerfettoWriter::write_slice(const TraceSlice& slice, std::uint64_t track) {
  for (const auto& [type, time] : {std::pair(kTypeBegin, slice.from), std::pair(kTypeEnd, slice.until)}) {
    if (time == kNever) continue;
    build_packet([&, edge = type, at = time](protozero::pbf_builder<Packet>& packet) {
      packet.add_uint64(Packet::timestamp, static_cast<std::uint64_t>(nanoseconds(at)));
      protozero::pbf_builder<Instant> event(packet, Packet::track_event);
      event.add_enum(Instant::type, edge);
      event.add_uint64(Instant::track, track);
      if (edge == kTypeEnd) return;

      event.add_string(Instant::category, slice.category.data(), slice.category.size());
      event.add_string(Instant::name, slice.name);
      annotations_.add(slice.details, {}, event, static_cast<protozero::pbf_tag_type>(Instant::annotation));
    });
    out_.write(packet_);
  }
}

void PerfettoWriter::write_flows(const TraceEvent& event, std::uint64_t position,
                                 protozero::pbf_builder<Instant>& instant) const {
  if (event.arrival()) instant.add_fixed64(Instant::ending_flow, position);
  if (event.kind != EventKind::sent) return;
  auto arrow = std::lower_bound(arrows_.begin(), arrows_.end(), Arrow{event.message, 0});
  for (; arrow != arrows_.end() && arrow->message == event.message; ++arrow)
    instant.add_fixed64(Instant::flow, arrow->number);
}

}  // namespace

std::uint64_t export_perfetto(const std::filesystem::path& trace, Output& out) {
  CausalReader reader(trace, TraceDetail::text);
  PerfettoWriter writer(reader.trace().roster(), find_arrows(trace), out);
  writer.write_tracks();
  std::uint64_t events = 0;
  for (; const TraceEvent* event = reader.next(); events++) {
    if (writer.write_event(*event, event->line, reader.position())) continue;
    // Another program may have written the line, with white space.
    const auto parsed = parse_json<nlohmann::json>(event->line, BadJson::discarded);
    if (parsed.is_discarded() || !writer.write_event(*event, json_line(parsed), reader.position()))
      throw TraceError(fmt::format("{}: line {}: damaged: it is not valid JSON, or is nested too deeply",
                                   trace.native(), event->line_number));
  }
  writer.write_slices(trace.parent_path() / kWorkTableFile);
  return events;
}

}  // namespace conclave
