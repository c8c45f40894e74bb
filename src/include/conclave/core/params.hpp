// Declared parameters: one table per component says, for each option, its name, type, unit, default, limits and
// meaning. From this one source follow strict validation, `conclave explain`, the JSON Schema, and the resolved
// scenario beside the results.
//
//   struct Options {
//     std::uint32_t window = 8;
//     Duration timeout = 500ms;
//     static const ParamTable& params() {
//       static const auto table = Params<Options>()
//           .add("window", &Options::window, "requests in flight at once", {.least = 1})
//           .add("timeout", &Options::timeout, "how long to wait for an answer");
//       return table;
//     }
//   };
//
// Defaults are those of a default-constructed Options: they are written once.
#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/choices.hpp"
#include "core/diagnostics.hpp"
#include "core/units.hpp"
#include "core/value.hpp"

namespace conclave {

class Derivation;
class ParamTable;
class SettingScope;
struct Deployment;

/// What is known of a type of parameter; made from its ParamType.
struct ParamKind {
  std::string (*name)();
  std::string (*schema)();
  /// False when nothing could be read.
  bool (*read)(const Value&, void* target, Diagnostics&);
  Value (*write)(const void* value);
  /// Below 0 when the value is less than the limit, above 0 when it is more. Requires an order.
  int (*compare)(const void* value, const Value& limit);
  const ParamTable* (*section)();
  bool counts;  ///< an unsigned integer, whose limits JSON Schema can tell
  /// Null unless the value is a component that has options of its own to derive (core/derivation.hpp).
  void (*derive)(void* value, std::string_view name, Derivation&) = nullptr;
};

/// Where the value of an option comes from if a scenario does not state it.
enum class DefaultSource : std::uint8_t {
  declared,             ///< The option has its declared default.
  derived_or_declared,  ///< A run can replace the declared default, from the platform, the load or other options.
  derived,              ///< Every run replaces the declared default, so the help does not show it.
};

class ParamTable {
 public:
  ParamTable();
  ParamTable(const ParamTable&);
  ParamTable& operator=(const ParamTable&) = delete;
  ~ParamTable();

  struct Param {
    std::string name;
    std::string meaning;
    std::string type;           ///< for people: "duration", "list of integers"
    std::string default_value;  ///< as one would write it; empty if required or absent by default
    std::string limits;         ///< for people: "1 or more"; may be empty
    std::string schema;         ///< JSON Schema of the value
    bool required = false;
    const ParamTable* section = nullptr;  ///< the table of a nested map, or of the items of a list of maps
    std::string condition{};              ///< without which the option has no effect; empty if it always applies
    bool (*applies)(const SettingScope&) = nullptr;  ///< decides instead of `condition`, which is then only a text
    std::string same_as{};  ///< the key under which resolved options have this value, if that is another one
    bool may_differ = false;  ///< `per_agent` may give single agents of a group another value
    DefaultSource default_source = DefaultSource::declared;
    /// Returns the default of the agent `deployment.self`, given the resolved options of its component. It is empty
    /// unless each agent computes its own default.
    std::function<std::uint32_t(const Value& options, const Deployment& deployment)> default_of_agent{};

    void read(const Value& value, void* options, Diagnostics& diagnostics) const;
    /// A null value when absent.
    Value write(const void* options) const;

   private:
    friend class ParamTable;
    const ParamKind* kind = nullptr;
    std::size_t offset = 0;  ///< of the member in the options, in bytes
    Value least, most;       ///< null where there is no limit
  };

  /// Reads a map into `options`, reporting unknown, missing and invalid keys. A null value stands for an empty map.
  void read(const Value& map, void* options, Diagnostics& diagnostics) const;
  /// Everything, defaults included, in declared order.
  Value write(const void* options) const;
  /// True if an option is itself a component, as CompanionOptions are.
  bool embeds() const;
  /// Derives the options of such components.
  void derive_embedded(void* options, Derivation& derivation) const;
  const std::vector<Param>& params() const { return params_; }
  std::vector<std::string> names() const;
  /// JSON Schema of the whole map.
  std::string schema() const;

 protected:
  /// `member` lies within `defaults`, which are the options as they are when nothing is written.
  void put(std::string_view name, std::string_view meaning, const ParamKind& kind, const void* defaults,
           const void* member);
  void put(std::string_view name, std::string_view meaning, const ParamKind& kind, const void* defaults,
           const void* member, bool required, Value least, Value most);
  /// Of the option that was put last.
  void set_condition(std::string_view condition, bool (*applies)(const SettingScope&));

  std::vector<Param> params_;
};

/// How a type of parameter is read, written and described. Specialise for new types:
///   static std::string name();
///   static std::string schema();
///   static std::optional<T> read(const Value&, Diagnostics&);   reports what is wrong
///   static Value write(const T&);
template <class T>
struct ParamType;

/// Bounds of a parameter, both inclusive.
template <class T>
struct Limits {
  std::optional<T> least{};
  std::optional<T> most{};
};

template <class T>
concept Section = requires {
  { T::params() } -> std::convertible_to<const ParamTable&>;
};

/// The ParamKind of a type. Its functions are compiled where the type is first met; those of the usual types in
/// params.cpp.
template <class T>
struct ParamKindOf {
  static bool read(const Value& value, void* target, Diagnostics& diagnostics);
  static Value write(const void* value);
  static int compare(const void* value, const Value& limit);
  static const ParamKind& get();
};

template <auto kOn, auto kOff>
struct ParamSwitch;

template <class Options>
class Params : public ParamTable {
 public:
  /// `member` is of Options or of a base of it.
  template <class T, class Owner>
  Params& add(std::string_view name, T Owner::*member, std::string_view meaning) {
    put(name, meaning, ParamKindOf<T>::get(), &defaults(), &(defaults().*member));
    return *this;
  }
  template <class T, class Owner>
  Params& add(std::string_view name, T Owner::*member, std::string_view meaning,
              Limits<std::type_identity_t<T>> limits) {
    put(name, meaning, ParamKindOf<T>::get(), &defaults(), &(defaults().*member), false, written(limits.least),
        written(limits.most));
    return *this;
  }
  template <class T, class Owner>
  Params& require(std::string_view name, T Owner::*member, std::string_view meaning,
                  Limits<std::type_identity_t<T>> limits = {}) {
    put(name, meaning, ParamKindOf<T>::get(), &defaults(), &(defaults().*member), true, written(limits.least),
        written(limits.most));
    return *this;
  }
  /// A second key for the option that was added last, `member`: true stands for kOn and false for kOff.
  template <auto kOn, auto kOff, class Owner>
  Params& add_switch(std::string_view name, decltype(kOn) Owner::*member, std::string_view meaning) {
    put(name, meaning, ParamSwitch<kOn, kOff>::get(), &defaults(), &(defaults().*member));
    params_.back().same_as = params_[params_.size() - 2].name;
    params_.back().may_differ = params_[params_.size() - 2].may_differ;
    params_.back().default_source = params_[params_.size() - 2].default_source;
    return *this;
  }
  /// The option that was added last has an effect only under this condition, such as "commits is macs". A scenario that
  /// sets it otherwise gets a note. core/setting_scope.hpp has the grammar. With `applies`, the text is free.
  Params& only_if(std::string_view condition, bool (*applies)(const SettingScope&) = nullptr) {
    set_condition(condition, applies);
    return *this;
  }
  /// The agents of a group need not agree on the option that was added last, so `per_agent` may state it. Other
  /// components still see the group's value. A user's component without any such mark allows all its options.
  Params& may_differ() {
    params_.back().may_differ = true;
    return *this;
  }
  /// A run can replace the default of the option that was added last, as a `derive` hook does (core/derivation.hpp).
  /// The help and the schema then say so.
  Params& derived() {
    params_.back().default_source = DefaultSource::derived_or_declared;
    return *this;
  }
  /// Like derived(), for an option whose declared default no run uses.
  Params& always_derived() {
    params_.back().default_source = DefaultSource::derived;
    return *this;
  }
  /// Each agent computes its own default for the option that was added last, a count, so a scenario cannot record it.
  /// Pass the function that the component's constructor calls. A sweep lists the values, but does not hold them.
  Params& derived_for_each_agent(std::uint32_t (*default_of)(const Options&, const Deployment&)) {
    params_.back().default_of_agent = [default_of](const Value& resolved, const Deployment& deployment) {
      Options options = defaults();
      Diagnostics reported_at_load;
      Options::params().read(resolved, &options, reported_at_load);
      return default_of(options, deployment);
    };
    return always_derived();
  }

 private:
  static const Options& defaults() {
    static const Options all{};
    return all;
  }
  template <class T>
  static Value written(const std::optional<T>& limit) {
    return limit ? ParamKindOf<T>::write(&*limit) : Value();
  }
};

namespace params_detail {

std::optional<std::uint64_t> read_unsigned(const Value& value, std::uint64_t most, Diagnostics& diagnostics);
std::string choice_schema(const std::vector<std::string>& names);
/// A one-line rendering of a value, as one would write it in YAML.
std::string inline_text(const Value& value);
void wrong_type(const Value& value, std::string_view expected, Diagnostics& diagnostics);

}  // namespace params_detail

template <>
struct ParamType<bool> {
  static std::string name() { return "true or false"; }
  static std::string schema() { return R"({"type":"boolean"})"; }
  static std::optional<bool> read(const Value& value, Diagnostics& diagnostics);
  static Value write(bool value) { return Value::scalar(value ? "true" : "false"); }
};

template <std::unsigned_integral T>
requires(!std::same_as<T, bool>) struct ParamType<T> {
  static std::string name() { return "integer"; }
  static std::string schema() { return R"({"type":"integer","minimum":0})"; }
  static std::optional<T> read(const Value& value, Diagnostics& diagnostics) {
    const auto read = params_detail::read_unsigned(value, std::numeric_limits<T>::max(), diagnostics);
    return read ? std::optional<T>(static_cast<T>(*read)) : std::nullopt;
  }
  static Value write(T value) { return Value::scalar(std::to_string(value)); }
};

template <>
struct ParamType<std::string> {
  static std::string name() { return "text"; }
  static std::string schema() { return R"({"type":"string"})"; }
  static std::optional<std::string> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::string& value) { return Value::scalar(value, true); }
};

/// Types with units: parse() and text() of units.hpp.
template <class T>
requires requires(T& t) {
  { parse(std::string_view(), t) } -> std::same_as<std::optional<UnitError>>;
}
struct ParamType<T> {
  static std::string name() {
    if constexpr (std::same_as<T, Duration>) return "duration";
    if constexpr (std::same_as<T, ByteCount>) return "size";
    if constexpr (std::same_as<T, Bandwidth>) return "bandwidth";
    if constexpr (std::same_as<T, ComputeSpeed>) return "speed";
    if constexpr (std::same_as<T, Factor>) return "number";
    return "probability";
  }
  static std::string schema() {
    if constexpr (std::same_as<T, Duration>)
      return R"({"type":"string","pattern":"^[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|min|h)$"})";
    if constexpr (std::same_as<T, ByteCount>)
      return R"({"type":"string","pattern":"^[0-9]+(\\.[0-9]+)? ?(B|kB|KiB|MB|MiB|GB|GiB)$"})";
    if constexpr (std::same_as<T, Bandwidth>)
      return R"({"type":"string","pattern":"^[0-9]+(\\.[0-9]+)? ?(bps|kbps|Mbps|Gbps|Tbps)$"})";
    if constexpr (std::same_as<T, ComputeSpeed>)
      return R"({"type":"string","pattern":"^[0-9]+(\\.[0-9]+)? ?(f|kf|Mf|Gf|Tf)$"})";
    if constexpr (std::same_as<T, Factor>) return R"({"type":"number","minimum":0})";
    return R"({"type":"string","pattern":"^([0-9]+(\\.[0-9]+)?%|[0-9]+/[0-9]+)$"})";
  }
  static std::optional<T> read(const Value& value, Diagnostics& diagnostics) {
    if (!value.is_scalar()) return params_detail::wrong_type(value, name(), diagnostics), std::nullopt;
    T result{};
    if (const auto failed = parse(std::string_view(value.text), result)) {
      diagnostics.error(value.at, failed->problem, "expected " + failed->expected);
      return std::nullopt;
    }
    return result;
  }
  static Value write(const T& value) { return Value::scalar(text(value)); }
};

template <class E>
requires requires {
  Choices<E>::kNames;
}
struct ParamType<E> {
  static std::vector<std::string> names() {
    std::vector<std::string> all;
    for (const auto& [value, name] : Choices<E>::kNames) all.emplace_back(name);
    return all;
  }
  static std::string name() {
    std::string all;
    for (const std::string& choice : names()) all += (all.empty() ? "" : " | ") + choice;
    return all;
  }
  static std::string schema() { return params_detail::choice_schema(names()); }
  static std::optional<E> read(const Value& value, Diagnostics& diagnostics) {
    if (!value.is_scalar()) return params_detail::wrong_type(value, name(), diagnostics), std::nullopt;
    for (const auto& [choice, name] : Choices<E>::kNames)
      if (name == value.text) return choice;
    diagnostics.error(value.at, "unknown choice " + value.describe(), suggestion(value.text, names()));
    return std::nullopt;
  }
  static Value write(E value) {
    for (const auto& [choice, name] : Choices<E>::kNames)
      if (choice == value) return Value::scalar(std::string(name));
    return {};
  }
};

template <class T>
struct ParamType<std::optional<T>> {
  static std::string name() { return ParamType<T>::name(); }
  static std::string schema() { return ParamType<T>::schema(); }
  static std::optional<std::optional<T>> read(const Value& value, Diagnostics& diagnostics) {
    auto inner = ParamType<T>::read(value, diagnostics);
    return inner ? std::optional<std::optional<T>>(std::move(inner)) : std::nullopt;
  }
  static Value write(const std::optional<T>& value) { return value ? ParamType<T>::write(*value) : Value(); }
};

template <class T>
struct ParamType<std::vector<T>> {
  static std::string name() { return "list of: " + ParamType<T>::name(); }
  static std::string schema() { return R"({"type":"array","items":)" + ParamType<T>::schema() + "}"; }
  static std::optional<std::vector<T>> read(const Value& value, Diagnostics& diagnostics) {
    if (!value.is_list()) return params_detail::wrong_type(value, name(), diagnostics), std::nullopt;
    std::vector<T> items;
    for (const Value& item : value.items)
      if (auto read = ParamType<T>::read(item, diagnostics)) items.push_back(std::move(*read));
    return items;
  }
  static Value write(const std::vector<T>& values) {
    Value list = Value::list();
    for (const T& value : values) list.items.push_back(ParamType<T>::write(value));
    return list;
  }
};

template <Section T>
struct ParamType<T> {
  static std::string name() { return "section"; }
  static std::string schema() { return T::params().schema(); }
  static std::optional<T> read(const Value& value, Diagnostics& diagnostics) {
    if (value.kind == Value::Kind::null) {
      params_detail::wrong_type(value, "a map of options", diagnostics);
      return std::nullopt;
    }
    T result{};
    T::params().read(value, &result, diagnostics);
    return result;
  }
  static Value write(const T& value) { return T::params().write(&value); }
};

template <class T>
struct SectionOf {
  static const ParamTable* table() { return nullptr; }
};
template <Section T>
struct SectionOf<T> {
  static const ParamTable* table() { return &T::params(); }
};
template <class T>
struct SectionOf<std::vector<T>> : SectionOf<T> {};
template <class T>
struct SectionOf<std::optional<T>> : SectionOf<T> {};

template <class T>
bool ParamKindOf<T>::read(const Value& value, void* target, Diagnostics& diagnostics) {
  std::optional<T> read = ParamType<T>::read(value, diagnostics);
  if (read) *static_cast<T*>(target) = std::move(*read);
  return read.has_value();
}
template <class T>
Value ParamKindOf<T>::write(const void* value) {
  return ParamType<T>::write(*static_cast<const T*>(value));
}
template <class T>
int ParamKindOf<T>::compare(const void* value, const Value& limit) {
  if constexpr (requires(const T& a) { a < a; }) {
    Diagnostics none;
    const T& checked = *static_cast<const T*>(value);
    const std::optional<T> bound = ParamType<T>::read(limit, none);
    return !bound ? 0 : checked < *bound ? -1 : *bound < checked ? 1 : 0;
  }
  return 0;
}
template <class T>
constexpr decltype(ParamKind::derive) deriver_of() {
  if constexpr (requires { &ParamType<T>::derive; }) {
    return [](void* value, std::string_view name, Derivation& derivation) {
      ParamType<T>::derive(*static_cast<T*>(value), name, derivation);
    };
  }
  return nullptr;
}
template <class T>
const ParamKind& ParamKindOf<T>::get() {
  static constexpr ParamKind kKind{&ParamType<T>::name,
                                   &ParamType<T>::schema,
                                   &read,
                                   &write,
                                   &compare,
                                   &SectionOf<T>::table,
                                   std::unsigned_integral<T> && !std::same_as<T, bool>,
                                   deriver_of<T>()};
  return kKind;
}

extern template struct ParamKindOf<bool>;
extern template struct ParamKindOf<std::uint8_t>;
extern template struct ParamKindOf<std::uint16_t>;
extern template struct ParamKindOf<std::uint32_t>;
extern template struct ParamKindOf<std::uint64_t>;
extern template struct ParamKindOf<std::string>;
extern template struct ParamKindOf<Duration>;
extern template struct ParamKindOf<ByteCount>;
extern template struct ParamKindOf<Bandwidth>;
extern template struct ParamKindOf<ComputeSpeed>;
extern template struct ParamKindOf<Probability>;
extern template struct ParamKindOf<Factor>;
extern template struct ParamKindOf<std::optional<std::uint32_t>>;
extern template struct ParamKindOf<std::optional<std::uint64_t>>;
extern template struct ParamKindOf<std::optional<std::string>>;
extern template struct ParamKindOf<std::optional<Duration>>;
extern template struct ParamKindOf<std::optional<Bandwidth>>;
extern template struct ParamKindOf<std::vector<std::string>>;

/// The ParamKind of Params::add_switch().
template <auto kOn, auto kOff>
struct ParamSwitch {
  using Option = decltype(kOn);
  static bool read(const Value& value, void* target, Diagnostics& diagnostics) {
    const std::optional<bool> on = ParamType<bool>::read(value, diagnostics);
    if (on) *static_cast<Option*>(target) = *on ? kOn : kOff;
    return on.has_value();
  }
  static Value write(const void* value) { return ParamType<bool>::write(*static_cast<const Option*>(value) == kOn); }
  static const ParamKind& get() {
    static constexpr ParamKind kKind{
        &ParamType<bool>::name, &ParamType<bool>::schema, &read, &write, nullptr, &SectionOf<bool>::table, false};
    return kKind;
  }
};

/// Options of a component that has none.
struct NoOptions {
  static const ParamTable& params() {
    static const Params<NoOptions> table;
    return table;
  }
};

}  // namespace conclave
