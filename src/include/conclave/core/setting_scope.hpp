// Conditions on the settings of a scenario, such as the mode in which an option applies:
//
//   .add("mac", &Options::mac, "time to create or verify one MAC").only_if("commits is macs")
//
// A condition is one or more tests, joined by ` and `, which binds first, and ` or `. The tests are:
//
//   KEY is A|B        KEY is not A|B        KEY exceeds NUMBER
//   KEY is given      KEY is not given      stack reads SETTING
//
// Dots in a key separate sections. A key is looked up in the section of the option, then in the enclosing sections up
// to the group and the scenario, and last as `COMPONENT.option` in all groups. If it has several values, as in a list,
// one of them must pass. `stack reads` takes a setting of Traits::reads; outside a group it asks all groups.
//
// Values are those of the loaded scenario, before timers are derived. A behaviour also sees the options of its agents'
// protocol.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/params.hpp"
#include "core/value.hpp"

namespace conclave {

/// One map of resolved settings, within the maps that enclose it. Everything is borrowed.
class SettingScope {
 public:
  /// Keys of `table` belong to this scope even if they have no value. `written` is the map as the user gave it.
  explicit SettingScope(const Value& resolved, const ParamTable* table = nullptr, const SettingScope* outer = nullptr,
                        const Value* written = nullptr)
      : resolved_(resolved), table_(table), outer_(outer), written_(written) {}

  /// Tests a condition; an empty one holds. Throws UserError if it is malformed.
  bool holds(std::string_view condition) const;
  /// Returns the values of a key. The items of a list are separate values.
  std::vector<const Value*> values(std::string_view key) const;
  /// Whether the user wrote this option of the component, even with its default value.
  bool is_written(std::string_view option) const;
  /// The resolved entries of the scenario's `agents`.
  std::vector<const Value*> groups() const;

 private:
  bool passes(std::string_view test) const;
  bool owns(std::string_view key) const;
  bool stack_reads(std::string_view setting) const;
  /// Requires that this is the scope of a group.
  bool own_stack_reads(std::string_view setting) const;

  const Value& resolved_;
  const ParamTable* table_;
  const SettingScope* outer_;
  const Value* written_;
};

/// Returns the condition in words, such as "`commits` is `macs`". Throws UserError if it is malformed.
std::string condition_text(std::string_view condition);
/// Returns an option's condition in words, or an empty text if the option always applies.
std::string condition_text(const ParamTable::Param& option);
/// Returns the value of Traits::reads in words. Throws UserError if it is malformed.
std::string reads_text(std::string_view reads);

}  // namespace conclave
