//! Evaluates the simple expressions that the code and the table use for numbers.

/// The value of a limit or a default. Durations are in microseconds.
#[derive(Debug, PartialEq)]
pub enum Value {
    Number(f64),
    /// Both ends are included.
    Range(f64, f64),
    /// An expression that is too complex to evaluate, and can only be compared as text.
    Text(String),
}

/// The names and expressions of the constants that an expression can refer to.
pub type Constants<'a> = [(&'a str, &'a str)];

const BUILT_IN: &Constants = &[
    ("KiB", "1 << 10"),
    ("MiB", "1 << 20"),
    ("GiB", "1 << 30"),
    ("ms", "1_000"),
    ("s", "1_000_000"),
    ("u32::MAX", "0xffff_ffff"),
];

type Operation = fn(f64, f64) -> f64;

/// From the lowest precedence to the highest. The last one multiplies by a unit, as in `4 MiB`.
const OPERATORS: [(&str, Operation); 6] = [
    (" << ", |left, right| left * right.exp2()),
    (" + ", |left, right| left + right),
    (" - ", |left, right| left - right),
    (" / ", |left, right| (left / right).floor()),
    (" * ", |left, right| left * right),
    (" ", |left, right| left * right),
];

impl Value {
    pub fn of(expression: &str, constants: &Constants) -> Value {
        let value = match expression.split_once("..") {
            Some((start, end)) => range(start, end, constants),
            None => number(expression, constants).map(Value::Number),
        };
        value.unwrap_or_else(|| Value::Text(expression.to_owned()))
    }

    /// Whether this is no lower than `other`, or includes all of its range.
    pub fn is_at_least(&self, other: &Value) -> bool {
        match (self, other) {
            (Value::Number(this), Value::Number(other)) => this >= other,
            (Value::Range(start, end), Value::Range(other_start, other_end)) => {
                start <= other_start && end >= other_end
            }
            _ => self == other,
        }
    }
}

fn range(start: &str, end: &str, constants: &Constants) -> Option<Value> {
    let start = match start {
        "" => 0.0,
        _ => number(start, constants)?,
    };
    let end = match end {
        "" => f64::INFINITY,
        _ => number(end.strip_prefix('=')?, constants)?,
    };
    Some(Value::Range(start, end))
}

fn number(text: &str, constants: &Constants) -> Option<f64> {
    if let Some((function, argument)) = text.strip_suffix(')').and_then(|it| it.split_once('(')) {
        let unit = match function {
            "secs" | "Duration::from_secs" => 1e6,
            "ms" | "Duration::from_millis" => 1e3,
            "Some" => 1.0,
            _ => return None,
        };
        return Some(unit * number(argument, constants)?);
    }

    let is_type = |name: &str| !name.contains(' ');
    if let Some((value, _)) = text.rsplit_once(" as ").filter(|(_, name)| is_type(name)) {
        return number(value, constants);
    }

    for (symbol, operation) in OPERATORS {
        if let Some((left, right)) = text.rsplit_once(symbol) {
            return Some(operation(
                number(left, constants)?,
                number(right, constants)?,
            ));
        }
    }

    match constants.iter().chain(BUILT_IN).find(|it| it.0 == text) {
        Some((_, expression)) => number(expression, constants),
        None => literal(text),
    }
}

fn literal(text: &str) -> Option<f64> {
    let digits = text.replace('_', "");
    match digits.strip_prefix("0x") {
        Some(hex) => u64::from_str_radix(hex, 16).ok().map(|it| it as f64),
        None => digits.parse().ok(),
    }
}
