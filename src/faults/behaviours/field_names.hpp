// Resolves the names of fields that the options of a behaviour give.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/codec.hpp"
#include "core/component.hpp"
#include "core/diagnostics.hpp"
#include "core/record.hpp"
#include "core/roster.hpp"

namespace conclave {

/// Collects the names of a record's fields, including those of the structures within it. It appends an element to each
/// list in order to see that element's fields.
class NestedFieldNames final : public codec::FieldVisitor {
 public:
  NestedFieldNames(std::vector<std::string>& names, int depth) : names_(names), depth_(depth) {}

  void visit(std::string_view name, void* field, const codec::FieldType& type) override {
    constexpr int kDepthMax = 6;  // A structure can contain a list of itself.
    if (type.signature || depth_ > kDepthMax) return;
    if (!name.empty()) names_.emplace_back(name);
    NestedFieldNames inner(names_, depth_ + 1);
    if (const auto enter = type.shape.append ? type.shape.append : type.shape.show) enter(field, inner);
  }

 private:
  std::vector<std::string>& names_;
  int depth_;
};

/// Gives an error if no kind of record has a field with this name. `subject` begins it. Returns whether one has.
inline bool check_field_name(const std::string& name, std::string_view subject, Location at, Diagnostics& diagnostics) {
  std::vector<std::string> known;
  for (const std::string& kind : record_type_names()) {
    const RecordType& type = *find_record_type(kind);
    NestedFieldNames collector(known, 0);
    type.show(*type.make(nullptr), collector);
  }
  if (std::ranges::find(known, name) != known.end()) return true;

  const std::string near = nearest(name, known);
  diagnostics.error(at, fmt::format("{} changes nothing, because no message has a field `{}`", subject, name),
                    near.empty() ? "" : "did you mean `" + near + "`?");
  return false;
}

/// Checks each name, unless a protocol's messages can hold JSON, whose keys are known only during the run. That applies
/// to Maelstrom nodes and to protocols in Python.
inline void check_field_names(std::span<const std::string> names, std::string_view behaviour, const Roster& roster,
                              Location at, Diagnostics& diagnostics) {
  for (const Group& group : roster.groups()) {
    const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
    if (!protocol || protocol->family == "maelstrom" || !protocol->source.empty()) return;
  }

  for (const std::string& name : names)
    check_field_name(name, fmt::format("an entry of the `fields` of `{}`", behaviour), at, diagnostics);
}

}  // namespace conclave
