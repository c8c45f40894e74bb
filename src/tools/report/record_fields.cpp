#include "tools/report/record_fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>
#include <vector>

#include "core/optional_part.hpp"
#include "core/text/join_text.hpp"
#include "tools/report/wrapped_line.hpp"

namespace conclave {

namespace {

/// The unit of integer fields. It applies to each of the fields, at any depth, in each of the records. Without any
/// records, it applies to the elements of a list in any record.
struct FieldUnit {
  std::string_view records, fields, text;
};

constexpr std::string_view kMarketRecords =
    "auction_opened auction_results award bid bid_placed bid_scored bidder_ability bidder_paid bundle_board "
    "bundle_table bundle_task_valued bundle_task_won bundles_begun call_for_bids capability_assessed contract_ended "
    "contract_payment contract_result price_quote prices_agreed prices_cut_off ring_offer task_awarded work_wanted";
constexpr std::string_view kJobRecords =
    "ability_observed assignment_certified hierarchy_amendment hierarchy_charter hierarchy_constitution "
    "hierarchy_delegate hierarchy_job hierarchy_profile hierarchy_result hierarchy_steal performance_predicted "
    "profile_declared role_assigned task_analysed task_unplaceable";
constexpr std::string_view kSetOfRanks = "a set: bit r of word w is the agent of rank 64 w + r in its group";
constexpr std::string_view kPicos = "money, in units of 10^-12", kMoney = "money, in millionths";
constexpr std::string_view kMillionths = "in millionths", kThousandths = "in thousandths";

constexpr FieldUnit kFieldUnits[] = {
    {kMarketRecords, "amount cost cost_least cost_most costs epsilon payment price prices reserve way_cost", kMoney},
    {kMarketRecords, "performance performance_delivered performance_promised", "operations per second"},
    {kMarketRecords,
     "bids failure ideal least measured most parts performance_calibration qualities quality quality_calibration "
     "quality_delivered quality_due quality_least quality_promised reliability risk risk_aversion score scores weight "
     "worth x y",
     kMillionths},
    {kMarketRecords, "witnesses", kSetOfRanks},
    {kMarketRecords, "budget_picos", kPicos},
    {kJobRecords, "confidence expected load_max load_mean paces suitability uncertainty", kThousandths},
    {kJobRecords, "abilities ability claimed has needs observed", "an ability, from 0 to 100"},
    {kJobRecords, "agent_duals bound cost costs least_penalties penalties resource_duals role_duals",
     "a cost in the assignment of roles, without a unit"},
    {kJobRecords, "actual_flops flops span_flops work_flops", "operations"},
    {kJobRecords, "idle_speed speed speeds", "operations per second"},
    {kJobRecords, "link", "bits per second"},
    {kJobRecords, "memory takes", "bytes"},
    {kJobRecords, "skills", "a set: bit k is the kind of task k"},
    {kJobRecords, "job_budget", kPicos},
    {"", "voters", kSetOfRanks},
    {"coded_request", "held", "a set: bit r of word w is the fragment at position 64 w + r"},
    {"budget_claim budget_held call_closed conversation_began model_call", "budget caller_budget cost limit total",
     kPicos},
};

std::string numbered_names(const codec::EnumeratorNames& names) {
  std::vector<std::string> items;
  for (const auto& [number, name] : names) items.push_back(fmt::format("{} {}", number, name));
  return join_text(items, ", ");
}

/// The page finds a name by its position in this list. Returns null unless the numbers are 0, 1, 2 and so on.
nlohmann::ordered_json listed_names(const codec::EnumeratorNames& names) {
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const auto& [number, name] : names) {
    if (std::cmp_not_equal(number, list.size())) return nullptr;
    list.push_back(std::string(name));
  }
  return list;
}

/// Walks over a blank record, and gives each list, map and optional field one element to see its type.
class FieldLister final : public EveryPartVisitor {
 public:
  explicit FieldLister(std::string_view record) : record_(record) {}

  void before_part() override { is_part_ = true; }

  void visit(std::string_view name, void* field, const codec::FieldType& type) override {
    const Position outer = at_;
    const codec::FieldShape& shape = type.shape;
    if (!name.empty()) at_.name = name;
    at_.path += fmt::format("{}{}", name.empty() || at_.path.empty() ? "" : ".", name);
    if (std::exchange(is_part_, false) || shape.kind == Kind::optional) at_.is_optional = true;
    if (shape.kind == Kind::list) at_.path += "[]";
    if (shape.kind == Kind::map) at_.path += "{}";

    const bool is_recursive = std::ranges::count(at_.types, &type) > 0;
    at_.types.push_back(&type);
    if (!is_recursive && shape.append)
      shape.append(field, *this);
    else if (!is_recursive && shape.show && is_object(field, type))
      shape.show(field, *this);
    else
      add_field(shape);
    at_ = outer;
  }

  std::string text() const {
    std::size_t width = 0;
    for (const auto& [path, type] : rows_) width = std::max(width, path.size());
    std::string out = rows_.empty() ? "  no fields\n" : "";
    for (const auto& [path, type] : rows_) out += wrapped_line(fmt::format("  {:<{}}  ", path, width), width + 4, type);
    return out;
  }

  const nlohmann::ordered_json& formats() const { return formats_; }

 private:
  using Kind = codec::FieldKind;
  struct Position {
    std::string path;
    std::string_view name;  ///< The last name in the path.
    bool is_optional = false;
    std::vector<const codec::FieldType*> types;
  };

  /// A structure can print itself as another value.
  static bool is_object(const void* field, const codec::FieldType& type) {
    std::string json;
    codec::Printer printer(json, false, true);
    type.print(printer, field);
    return json.starts_with('{');
  }

  /// The first unit that applies to the current field; empty if none does.
  std::string_view field_unit() const {
    const auto lists = [](std::string_view words, std::string_view word) {
      return fmt::format(" {} ", words).find(fmt::format(" {} ", word)) != std::string::npos;
    };
    for (const FieldUnit& row : kFieldUnits) {
      const bool is_in_scope = row.records.empty() ? at_.path.ends_with("[]") : lists(row.records, record_);
      if (is_in_scope && lists(row.fields, at_.name)) return row.text;
    }
    return {};
  }

  std::string integer_text(const codec::FieldShape& shape) const {
    if (shape.enumerators) return "enumeration: " + numbered_names(shape.enumerators());
    if (const std::string_view unit = field_unit(); !unit.empty()) return fmt::format("integer; {}", unit);
    return shape.size == 1 ? "8-bit integer" : shape.kind == Kind::signed_integer ? "signed integer" : "integer";
  }

  std::string type_text(const codec::FieldShape& shape) const {
    switch (shape.kind) {
      case Kind::flag: return "true or false";
      case Kind::unsigned_integer:
      case Kind::signed_integer: return integer_text(shape);
      case Kind::real: return "number";
      case Kind::agent: return "agent, by its number";
      case Kind::duration: return "duration, in nanoseconds";
      case Kind::time: return "time, in nanoseconds";
      case Kind::text: return "text";
      case Kind::bytes: return "bytes";
      case Kind::digest: return "digest";
      case Kind::signature: return "signature";
      case Kind::filler: return "payload, as its size in bytes";
      case Kind::record: return "record, whose `name` is its kind, or null";
      default: return "JSON value";
    }
  }

  nlohmann::ordered_json format_of(const codec::FieldShape& shape) const {
    if (shape.kind == Kind::agent) return "agent";
    if (shape.kind == Kind::duration) return "duration";
    if (shape.kind == Kind::time) return "time";
    if (shape.kind != Kind::unsigned_integer && shape.kind != Kind::signed_integer) return nullptr;
    if (shape.enumerators) return listed_names(shape.enumerators());

    const std::string_view unit = field_unit();
    if (unit == kMoney) return "money";
    if (unit == kPicos) return "picos";
    if (unit == kMillionths) return "millionths";
    if (unit == kThousandths) return "thousandths";
    return nullptr;
  }

  void add_field(const codec::FieldShape& shape) {
    rows_.emplace_back(at_.path, type_text(shape) + (at_.is_optional ? "; optional" : ""));
    formats_[at_.path] = format_of(shape);
    if (shape.kind == Kind::signature) formats_[at_.path + ".signer"] = "agent";
  }

  std::string_view record_;
  Position at_;
  bool is_part_ = false;
  std::vector<std::pair<std::string, std::string>> rows_;
  nlohmann::ordered_json formats_ = nlohmann::ordered_json::object();
};

}  // namespace

std::string record_fields_text(const RecordType& type) {
  FieldLister lister(type.name);
  type.show(*type.make(nullptr), lister);
  return lister.text();
}

nlohmann::ordered_json record_field_formats(const RecordType& type) {
  FieldLister lister(type.name);
  type.show(*type.make(nullptr), lister);
  return lister.formats();
}

}  // namespace conclave
