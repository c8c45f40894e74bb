#include "python/declarations/options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "core/setting_scope.hpp"
#include "core/text/join_text.hpp"
#include "core/user_error.hpp"
#include "python/families/consensus_clients.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/python/shell_variables.hpp"

namespace conclave::python {

namespace {

using OptionForm = PythonOption::Form;

/// Keeps a value as it is written.
constexpr ParamKind kWrittenValue{.name = [] { return std::string(); },
                                  .schema = [] { return std::string("{}"); },
                                  .read =
                                      [](const Value& value, void* target, Diagnostics&) {
                                        *static_cast<Value*>(target) = value;
                                        return true;
                                      },
                                  .write = [](const void* value) { return *static_cast<const Value*>(value); },
                                  .compare = [](const void*, const Value&) { return 0; },
                                  .section = []() -> const ParamTable* { return nullptr; },
                                  .counts = false};

/// The name of each form for people and in JSON Schema, in the order of OptionForm.
constexpr std::pair<std::string_view, std::string_view> kFormNames[] = {{"true or false", "boolean"},
                                                                        {"integer", "integer"},
                                                                        {"number", "number"},
                                                                        {"text", "string"},
                                                                        {"duration", "string"}};

std::string limit_text(const PythonOption& option, double limit) {
  if (option.form == OptionForm::duration) return text(Duration(std::llround(limit * 1e9)));
  return fmt::format("{}", limit);
}

std::string limits_text(const PythonOption& option) {
  if (option.least && option.most) return limit_text(option, *option.least) + " to " + limit_text(option, *option.most);
  if (option.least) return limit_text(option, *option.least) + " or more";
  return option.most ? "at most " + limit_text(option, *option.most) : "";
}

template <class Number>
std::optional<Number> read_number(const Value& value, std::string_view expected, Diagnostics& diagnostics) {
  std::string_view digits = value.text;
  const bool percent = std::is_floating_point_v<Number> && digits.ends_with('%');
  if (percent) digits.remove_suffix(1);
  while (percent && digits.ends_with(' ')) digits.remove_suffix(1);

  Number number{};
  const auto [end, failed] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
  if (value.is_scalar() && (percent || !value.quoted) && failed == std::errc() &&
      end == digits.data() + digits.size() && std::isfinite(static_cast<double>(number)))
    return percent ? number / 100 : number;

  params_detail::wrong_type(value, expected, diagnostics);
  return std::nullopt;
}

/// Returns None after an error. A duration is rewritten in its usual unit.
Object read_single(const PythonOption& option, Value& value, Diagnostics& diagnostics) {
  switch (option.form) {
    case OptionForm::flag: return to_python(ParamType<bool>::read(value, diagnostics));
    case OptionForm::integer: return to_python(read_number<std::int64_t>(value, "an integer", diagnostics));
    case OptionForm::real: return to_python(read_number<double>(value, "a number", diagnostics));
    case OptionForm::duration: {
      const std::optional<Duration> duration = ParamType<Duration>::read(value, diagnostics);
      if (duration) {
        value.text = text(*duration);
        value.quoted = false;
      }
      return to_python(duration);
    }
    case OptionForm::text: break;
  }

  const std::optional<std::string> chosen = ParamType<std::string>::read(value, diagnostics);
  if (chosen && !option.choices.empty() && std::count(option.choices.begin(), option.choices.end(), *chosen) == 0)
    diagnostics.error(value.at, "unknown choice " + value.describe(), suggestion(*chosen, option.choices));
  value.quoted = true;
  return to_python(chosen);
}

Object read_within_limits(const PythonOption& option, Value& value, Diagnostics& diagnostics) {
  Object read = read_single(option, value, diagnostics);
  if (read.is_none() || (!option.least && !option.most)) return read;
  const auto number = read.as<double>();
  if (number < option.least.value_or(number) || number > option.most.value_or(number))
    diagnostics.error(value.at, value.describe() + " is out of range", "expected " + limits_text(option));
  return read;
}

Object read_option(const PythonOption& option, Value& value, Diagnostics& diagnostics) {
  if (!option.list) return read_within_limits(option, value, diagnostics);
  if (!value.is_list()) params_detail::wrong_type(value, "a list", diagnostics);

  std::vector<Object> items;
  items.reserve(value.items.size());
  for (Value& item : value.items) items.push_back(read_within_limits(option, item, diagnostics));
  return to_python(items);
}

/// Reads `least` or `most`, which is a number, or for a duration also a text with a unit.
std::optional<double> declared_limit(const Object& declaration, const char* which) {
  const Object limit = declaration[which];
  const auto written = limit["text"].as<std::optional<std::string>>();
  if (!written) return limit["number"].as<std::optional<double>>();

  Diagnostics found;
  if (const auto duration = ParamType<Duration>::read(Value::scalar(*written), found))
    return to_python(*duration).as<double>();
  throw UserError(fmt::format("`{}` of the option `{}`: {}", which, declaration["name"].as<std::string>(),
                              found.all().front().message));
}

bool holds_shell_value(const Value& value) {
  return concealed_values().occur_in(value.text) || std::ranges::any_of(value.items, holds_shell_value);
}

}  // namespace

OptionTable::OptionTable(const std::vector<Object>& declarations, bool behaviour, bool calls_models, bool relays_calls,
                         bool submits)
    : ParamTable(behaviour ? static_cast<const ParamTable&>(message_params<MessageOptions>()) : ParamTable()),
      calls_models_(calls_models),
      submits_(submits) {
  if (declarations.size() > kOptionsMax)
    throw UserError(fmt::format("a component has at most {} options", kOptionsMax));

  if (relays_calls) defaults_.models.caller.retries = 0;
  if (calls_models) {
    put("caller", "provider, model, retries, fallbacks and the agent's budget", ParamKindOf<CallerOptions>::get(),
        &defaults_, &defaults_.models.caller);
    put("calls", "defaults for the arguments of the agent's calls", ParamKindOf<CallPlan>::get(), &defaults_,
        &defaults_.models.calls);
  }
  if (submits) {
    put(std::string(kEmbeddedClient), "options of the clients behind submit(), such as `retry` and `outstanding`",
        kWrittenValue, &defaults_, &defaults_.client);
    params_.back().type = fmt::format("options of `{}`", kEmbeddedClient);
  }

  for (const Object& declaration : declarations) add(declaration);
}

void OptionTable::add(const Object& declaration) {
  Value& fallback = defaults_.declared[options_.size()];
  const PythonOption& option = options_.emplace_back(PythonOption{
      declaration["name"].as<std::string>(), static_cast<OptionForm>(declaration["form"].as<std::uint8_t>()),
      declaration["is_list"].as<bool>(), declaration["choices"].as<std::vector<std::string>>(),
      declared_limit(declaration, "least"), declared_limit(declaration, "most")});

  const std::vector<std::string> taken = names();
  if (std::count(taken.begin(), taken.end(), option.name) > 0)
    throw UserError(fmt::format("every {} has an option `{}`: choose another name",
                                calls_models_ ? "ModelAgent"
                                : submits_    ? "Client"
                                              : "behaviour",
                                option.name));

  if (const auto written = declaration["default_yaml"].as<std::optional<std::string>>()) {
    Diagnostics found;
    fallback = parse_yaml(*written, found).value_or(Value());
    read_option(option, fallback, found);
    if (!found.empty())
      throw UserError(fmt::format("the default of the option `{}`: {}", option.name, found.all().front().message));
  }

  put(option.name, declaration["meaning"].as<std::string>(), kWrittenValue, &defaults_, &fallback,
      declaration["required"].as<bool>(), {}, {});
  const auto& [type, json_type] = kFormNames[static_cast<std::size_t>(option.form)];
  Param& param = params_.back();
  param.type = fmt::format("{}{}", option.list ? "list of: " : "",
                           option.choices.empty() ? type : join_text(option.choices, " | "));
  param.schema = fmt::format(R"({{"type":"{}"}})", option.list ? "array" : json_type);
  param.limits = limits_text(option);
  param.may_differ = declaration["may_differ"].as<bool>();
  param.condition = declaration["only_if"].as<std::string>();
  condition_text(param);  // throws if it is malformed
}

OptionValues OptionTable::values(const Value& written, Diagnostics& diagnostics) const {
  Storage storage = defaults_;
  read(written, &storage, diagnostics);
  // A section that is given starts from the defaults of its type.
  if (const Value* caller = calls_models_ ? written.find("caller") : nullptr; caller && !caller->find("retries"))
    storage.models.caller.retries = defaults_.models.caller.retries;

  const Object declared = Object::own(api.PyDict_New());
  for (std::size_t i = 0; i < options_.size(); i++) {
    Value& value = storage.declared[i];
    const bool absent = value.kind == Value::Kind::null && !written.find(options_[i].name);
    const Object converted = absent ? none() : read_option(options_[i], value, diagnostics);
    if (api.PyDict_SetItem(declared.get(), to_python(options_[i].name).get(), converted.get()) != 0) throw Raised();
  }

  if (submits_) check_client_options(storage.client, diagnostics);

  // A default from the shell is not written out. The code finds it again when the run is repeated.
  Value resolved = write(&storage);
  std::erase_if(resolved.entries,
                [&](const Value::Entry& entry) { return !written.find(entry.key) && holds_shell_value(entry.value); });
  return {storage.selection, declared, std::move(resolved),
          calls_models_ ? std::optional(storage.models) : std::nullopt,
          submits_ ? std::optional(storage.client) : std::nullopt};
}

}  // namespace conclave::python
