#include "simulator/trace/format/trace_reader.hpp"

#include <fmt/format.h>

#include "core/component.hpp"
#include "core/faults/fault_events.hpp"
#include "core/stake.hpp"
#include "core/text/json.hpp"
#include "simulator/trace/format/line_fields.hpp"
#include "simulator/trace/format/trace_writer.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

namespace fs = std::filesystem;

fs::path find_trace(const fs::path& run_folder) {
  std::error_code ignored;
  for (const std::string_view name : {kTraceFile, kCompressedTraceFile})
    if (fs::is_regular_file(run_folder / name, ignored)) return run_folder / name;
  if (!fs::is_directory(run_folder, ignored))
    throw TraceError(fmt::format("{}: there is no such folder", run_folder.native()));
  if (!fs::exists(run_folder / kVerdictFile, ignored))
    throw TraceError(fmt::format("{}: not the folder of a run: it has no {}", run_folder.native(), kVerdictFile));
  throw TraceError(fmt::format("{}: the run left no trace: it was made with --no-trace", run_folder.native()));
}

TraceReader::TraceReader(const fs::path& file, TraceDetail detail) : lines_(file), detail_(detail) {
  std::string_view line;
  if (!lines_.next(line)) lines_.fail("the file is empty");
  try {
    header_ = parse_json<nlohmann::json>(line);
    read_header();
  } catch (const std::runtime_error&) {
    throw;
  } catch (const nlohmann::json::exception& error) {
    lines_.fail(fmt::format("not the header of a trace: {}", error.what()));
  }
}

void TraceReader::read_stake(const std::vector<std::uint64_t>& weights) {
  std::uint64_t total = 0;
  for (const std::uint64_t weight : weights)
    total = std::min(total + std::min(weight, kTotalStakeMax + 1), kTotalStakeMax + 1);
  if (weights.size() != roster_.groups().back().agents.count || total == 0 || total > kTotalStakeMax)
    lines_.fail("the stake of a group in the header is not valid");
  roster_.set_stake(roster_.groups().size() - 1, std::make_shared<const Stake>(weights));
}

void TraceReader::read_attackers(const nlohmann::json& attackers) {
  for (const nlohmann::json& attacker : attackers) {
    const auto number = attacker.at(0).get<std::uint64_t>();
    if (number >= roster_.size()) lines_.fail("a faulty agent is of no group");
    roster_.plan_standing(agent(number), Standing::byzantine, Time(Duration(attacker.at(1).get<std::int64_t>())));
  }
  roster_.advance(kNever);
}

FaultClass shown_fault_class(std::string_view behaviour) {
  return standing_under(behaviour) == Standing::cooperative ? FaultClass::benign : FaultClass::byzantine;
}

void TraceReader::read_header() {
  if (!header_.is_object() || !header_.contains("conclave") || !header_.contains("format"))
    lines_.fail("not the header of a trace");
  if (header_.at("format") != kTraceFormat)
    lines_.fail(fmt::format("the trace has format {}, and this version of conclave reads format {}",
                            json_line(header_.at("format")), kTraceFormat));
  for (const nlohmann::json& group : header_.at("agents")) {
    const auto first = group.at("first").get<std::uint32_t>();
    if (first != roster_.size()) lines_.fail("the groups of the header do not follow each other");
    roster_.add(group.at("group").get<std::string>(), group.at("count").get<std::uint32_t>(), {});
    if (group.contains("stake")) read_stake(group.at("stake").get<std::vector<std::uint64_t>>());
  }
  const auto mark = [&](const nlohmann::json& agents, FaultClass fault_class) {
    for (const nlohmann::json& faulty : agents) {
      if (faulty.get<std::uint64_t>() >= roster_.size()) lines_.fail("a faulty agent is of no group");
      roster_.mark(agent(faulty.get<std::uint64_t>()), fault_class);
    }
  };
  mark(header_.at("faulty"), FaultClass::benign);
  if (header_.contains("byzantine_since"))
    read_attackers(header_.at("byzantine_since"));
  else
    mark(header_.at(header_.contains("byzantine") ? "byzantine" : "faulty"), FaultClass::byzantine);
  for (const nlohmann::json& suspect : header_.value("suspects", nlohmann::json::array()))
    suspects_.insert(agent(suspect.get<std::uint32_t>()));
}

bool TraceReader::next(TraceEvent& event) {
  std::string_view line;
  if (!lines_.next(line)) return false;
  try {
    if (detail_ == TraceDetail::fields || !scan_trace_event(line, roster_, event))
      event = parse_trace_event(line, roster_);
  } catch (const std::exception& error) {
    lines_.fail(fmt::format("damaged: {}", error.what()));
  }
  if (detail_ == TraceDetail::text) {
    event.line = line;
    event.line_number = lines_.line_number();
  }
  const std::tuple position(event.time, event.agent, event.number);
  if (!first_ && position <= last_) lines_.fail("damaged: the event is out of order");
  last_ = position;
  first_ = false;
  if (event.subject == FaultInjected::kName && suspects_.contains(event.agent))
    roster_.mark(event.agent, shown_fault_class(LineFields::find_text(LineFields::find(line, "record"), "behaviour")));
  return true;
}

}  // namespace conclave
