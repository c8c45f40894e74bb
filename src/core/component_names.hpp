// The names that a user's component and a built-in one both have. The user's component keeps the name, so that a
// release can add components without breaking a program. The built-in one gets the second name `built_in_NAME`.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace conclave {

inline constexpr std::string_view kBuiltInPrefix = "built_in_";

enum class ComponentAuthor : std::uint8_t { user, built_in };

/// A returned name is the argument itself, or lives as long as this object.
class ComponentNames {
 public:
  /// Gives the name to a user's component, and returns the second name. Requires that the built-in one has it.
  std::string_view yield(std::string_view kind, std::string_view name);
  /// Requires that the name has been yielded.
  void reclaim(std::string_view kind, std::string_view name);

  /// Returns the name that a built-in component has now.
  std::string_view built_in_name(std::string_view kind, std::string_view name) const;
  /// Returns NAME for the second name `built_in_NAME`, and any other name as it is.
  std::string_view usual_name(std::string_view kind, std::string_view name) const;
  /// Says whose component a name means now. Returns nothing if the name has never been shared.
  std::optional<ComponentAuthor> owner(std::string_view kind, std::string_view name) const;

  /// The author of the declarations that are being made.
  ComponentAuthor author() const { return author_; }
  void set_author(ComponentAuthor author) { author_ = author; }

 private:
  struct SharedName {
    std::string kind;
    std::string name;
    std::string second_name;
    bool is_yielded = false;
  };

  /// Accepts either of the two names, and returns null for a name that has never been shared.
  const SharedName* find(std::string_view kind, std::string_view name) const;
  void set_yielded(std::string_view kind, std::string_view name, bool is_yielded);

  std::list<SharedName> shared_;
  ComponentAuthor author_ = ComponentAuthor::user;
};

/// Returns the names of this process. They change only while no simulation is running.
ComponentNames& component_names();

/// Facts that are declared for components by their names. A user's component inherits none from a built-in namesake.
template <class Fact>
class ComponentFacts {
 public:
  /// Returns false, and changes nothing, if the current author has already declared a fact for this name.
  bool add(std::string_view name, Fact fact) {
    if (slot(name)) return false;
    replace(name, std::move(fact));
    return true;
  }
  void replace(std::string_view name, Fact fact) { slot(name) = std::move(fact); }

  /// Returns the fact of the component that has this name now, or null.
  const Fact* find(std::string_view kind, std::string_view name) const {
    const auto found = by_name_.find(component_names().usual_name(kind, name));
    if (found == by_name_.end()) return nullptr;

    const auto& [of_user, built_in] = found->second;
    const std::optional<ComponentAuthor> owner = component_names().owner(kind, name);
    const bool is_of_user = owner ? owner == ComponentAuthor::user : of_user.has_value();
    const std::optional<Fact>& fact = is_of_user ? of_user : built_in;
    return fact ? &*fact : nullptr;
  }

  /// Returns the names for which find() has a fact.
  std::vector<std::string_view> names(std::string_view kind) const {
    std::vector<std::string_view> all;
    for (const auto& [name, facts] : by_name_) {
      if (find(kind, name)) all.emplace_back(name);
      const std::string_view built_in = component_names().built_in_name(kind, name);
      if (built_in != name && find(kind, built_in)) all.push_back(built_in);
    }
    return all;
  }

 private:
  struct Namesakes {
    std::optional<Fact> of_user;
    std::optional<Fact> built_in;
  };

  std::optional<Fact>& slot(std::string_view name) {
    Namesakes& facts = by_name_[std::string(name)];
    return component_names().author() == ComponentAuthor::user ? facts.of_user : facts.built_in;
  }

  std::map<std::string, Namesakes, std::less<>> by_name_;
};

}  // namespace conclave
